// SPDX-License-Identifier: Apache-2.0
/** What a waiting family still has to do about its list and its notifications, or that nothing is left. */
import type { ComponentChildren } from "preact";
import { task as tasks } from "words/families";

import type { Application } from "../data/answers";
import { Button } from "../parts/button";
import { WISHES_MAX } from "../wishes/wished";
import { dayMonth } from "../words/dates";
import { t } from "../words/say";
import { Checklist, stepsOf } from "./checklist";
import type { Family } from "./family";
import { findAdvice, findListTask, findTask, isDone, type Reach, type Task } from "./progress";

const NAMES_MAX = 5;

interface TasksProps {
  application: Application;
  family: Family;
  /** It is shown if the family has no task now, but may have to act later. */
  children: ComponentChildren;
}

export function Tasks({ application, family, children }: TasksProps) {
  const { list, reach } = family;
  const task = findTask(list, reach);
  if (!task && !isDone(list, reach)) return <>{children}</>;

  const isAboutAddress = task === "notify" || task === "unreached";
  const names = stepsOf(!!list, family.hasNotifications && reach !== "not_offered");
  const done = { code: true, wishes: !!list && !findListTask(list), telling: reach === "reached", done: !task };
  const current = !task ? "done" : isAboutAddress ? "telling" : "wishes";
  const advice = isAboutAddress && list && findAdvice(list);
  const titleOf = (one: Task | "done") => (one === "passed" && list!.sent.length >= WISHES_MAX ? tasks.passed_full : tasks[one]);
  const passedOver = list?.isPassedOver && list.sent.length > 0 && <PassedOver application={application} family={family} />;
  return (
    <>
      <h2>{titleOf(task ?? "done")}</h2>
      {task !== "passed" && <p>{tasks[`${task ?? "done"}_how`]}</p>}
      {!isAboutAddress && passedOver}
      {task && (
        <Button filled={task !== "unsent"} href={`#${current}`}>
          {isAboutAddress ? tasks.to_telling : tasks.to_list}
        </Button>
      )}
      {(!task || !done[current]) && <Checklist names={names} current={current} isDone={(name) => done[name]} />}
      {advice && (
        <>
          <h3>{titleOf(advice)}</h3>
          {passedOver || <p>{tasks.some_closed_how}</p>}
          <Button href="#wishes">{tasks.to_list}</Button>
        </>
      )}
    </>
  );
}

/** Prompts a family that is not waiting to set up notifications, if none reach it. */
export function AddressTask({ reach }: { reach: Reach }) {
  const task = findTask(undefined, reach);
  if (!task) return null;
  return (
    <>
      <h3>{tasks[task === "notify" ? "notify_news" : task]}</h3>
      <p>{tasks[`${task}_how`]}</p>
      <Button href="#telling">{tasks.to_telling}</Button>
    </>
  );
}

/** Says that later families got places, and where. */
function PassedOver({ application, family }: Omit<TasksProps, "children">) {
  const { date, kindergartens: numbers } = application.family!.passed_over!;
  const { all, nameOf, isClosed } = family.kindergartens;
  const names = numbers.slice(0, NAMES_MAX).map((one) => (isClosed(one) ? t(tasks.now_closed, { name: nameOf(one) }) : nameOf(one)));
  return (
    <>
      <p>{t(tasks.passed_how, { date: dayMonth(date, application.as_of) })}</p>
      {all.length > 0 && names.length > 0 && (
        <p>
          {t(tasks.passed_where, { names: names.join(", ") })}{" "}
          {numbers.length > NAMES_MAX && t(tasks.passed_more, { n: numbers.length - NAMES_MAX })}
        </p>
      )}
    </>
  );
}
