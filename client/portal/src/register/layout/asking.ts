// SPDX-License-Identifier: Apache-2.0
/** Collects the questions about a register, and finds their answers. */
import type { Answers, Question } from "../model";

/** Returns a key that identifies PARTS without containing them, because keys are stored in the browser and a cell can hold a
 * name. The two halves are FNV-1a hashes with different multipliers. */
export function keyOf(prefix: string, ...parts: (string | number)[]): string {
  const text = parts.join("\n");
  let [low, high] = [0x811c9dc5, 0x811c9dc5];
  for (let i = 0; i < text.length; i++) {
    low = Math.imul(low ^ text.charCodeAt(i), 0x01000193);
    high = Math.imul(high ^ text.charCodeAt(i), 0x9e3779b1) ^ (high >>> 15);
  }
  return `${prefix}.${(low >>> 0).toString(36)}-${(high >>> 0).toString(36)}`;
}

export const restKeyOf = (group: string): string => `rest.${group}`;

export class Asker {
  readonly questions = new Map<string, Question>();

  /** EARLIER are the answers about other files. They are only suggested, because a colour can mean something else in this one. */
  constructor(
    private readonly answers: Answers,
    private readonly earlier: Answers = {},
  ) {}

  /** Returns the answer, or undefined while the question is open. A question with a known key adds its rows to the first. */
  ask(asked: Question): string | undefined {
    const known = this.questions.get(asked.key);
    if (known) {
      for (const row of asked.rows) known.rows.push(row);
      return known.answer;
    }
    const question = { ...asked, rows: [...asked.rows] };
    const earlier = this.earlier[asked.key];
    if (asked.options.includes(earlier) && earlier !== asked.guess) Object.assign(question, { guess: undefined, suggestion: earlier });
    const rest = question.group && !question.suggestion ? this.answers[restKeyOf(question.group)] : undefined;
    question.answer = [this.answers[asked.key], question.guess, rest].find((option) => option !== undefined && asked.options.includes(option));
    this.questions.set(asked.key, question);
    return question.answer;
  }
}
