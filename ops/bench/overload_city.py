# SPDX-License-Identifier: Apache-2.0
"""The city of overload.py. Its history is scripted, because that benchmark needs places that are open to all."""
from __future__ import annotations

import json
import random

from model import stories
from model.amends import wish_fields

KINDERGARTENS = 420
YEARS = range(2021, 2027)
ENROLLED_SHARE = 0.8


def add_kindergartens(story: stories.Smooth) -> None:
    story.write("version", rules=5)
    for number in range(1, KINDERGARTENS + 1):
        groups = [{"name": f"Топ {year}", "birth_year": year, "capacity": 25} for year in YEARS]
        story.write("kindergarten", kindergarten=number, territory=1, name=f"№ {number} «Балапан»", open=True)
        story.write("details", territory=1, kindergarten=number,
                    content=json.dumps({"district": f"Аудан {number % 8}", "groups": groups}))
    story.write("territory", territory=2, name="Ауыл", utc_offset_minutes=300)
    story.write("kindergarten", kindergarten=1002, territory=2, name="Бөбек", open=True)
    for _ in range(10):
        story.apply_for(territory=2)


def make_city(child_count: int) -> stories.Smooth:
    """In each month, every kindergarten fills one place of every year, and `child_count` children wait at the end."""
    story, chance = stories.Smooth(), random.Random(1)
    numbers = range(1, KINDERGARTENS + 1)
    waiting: dict[int, list[int]] = {year: [] for year in YEARS}
    add_kindergartens(story)
    for month in range(1, 13):
        story.at(f"2027-{month:02}-01", "12:00")
        for year in YEARS:
            for _ in range(child_count // 12 // len(YEARS) + int(KINDERGARTENS * ENROLLED_SHARE) + 1):
                waiting[year].append(story.apply_for(birth_year=year))
                story.write("wish", application=waiting[year][-1], **wish_fields(chance.sample(numbers, 5)))
            for number in numbers:
                story.write("vacancy", kindergarten=number, birth_year=year, kind="ordinary", places=1)
        story.evening(f"2027-{month:02}-01")
        story.morning(f"2027-{month:02}-02")
        story.morning(f"2027-{month:02}-10")  # The places are now open to all.
        for year in YEARS:
            for number in numbers[:len(waiting[year])]:
                child = waiting[year].pop(0)
                story.write("claim", application=child, kindergarten=number)
                if number <= KINDERGARTENS * ENROLLED_SHARE:
                    story.write("enrol", application=child)
        story.morning(f"2027-{month:02}-25")  # The other referrals lapse.
    return story
