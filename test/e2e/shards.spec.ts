/** A sharded store of real processes: it is created, filled, grown, broken and mended from the window. */
import type { Page } from '@playwright/test'
import { expect, test } from './support'
import { accessibilityOf, goTo, inBothThemes, openCreateForm, sentence } from './support/story'

const PATIENT = { timeout: 60_000 }
const region = (page: Page, name: string | RegExp) => page.getByRole('region', { name, exact: true })

async function run(page: Page, text?: string): Promise<void> {
  if (text !== undefined) await page.getByRole('textbox', { name: 'Request (JSON)' }).fill(text)
  await page.getByRole('button', { name: 'Run', exact: true }).click()
}

async function createAndFill(page: Page): Promise<void> {
  await openCreateForm(page)
  await page.getByRole('radio', { name: '5', exact: true }).click()
  await page.getByRole('textbox', { name: 'Name' }).fill('shop')
  await page.getByRole('combobox', { name: 'Shards' }).selectOption({ label: '3 groups' })
  await page.getByRole('button', { name: 'Start a local 5-node cluster' }).click()
  await expect(sentence(page)).toHaveText(/^(Writes go on|Idle)\. Each of 3 groups can lose 1\./, PATIENT)
  await goTo(page, 'Transactions')
  await run(page)
  await expect(region(page, 'Run')).toContainText(/Committed (atomically )?in/, PATIENT)
  await run(
    page,
    JSON.stringify({
      write: Array.from({ length: 900 }, (_, at) => ({ kind: 'put', key: `user/${at}`, value: 'x'.repeat(64) })),
    }),
  )
  await expect(region(page, 'Run')).toContainText('Committed atomically in groups 1, 2, 3.', PATIENT)
}

async function grow(page: Page): Promise<void> {
  await goTo(page, 'Shards')
  await page.getByRole('button', { name: 'Add a group…' }).click()
  const plan = region(page, 'Plan: add a group')
  await expect(plan).toContainText(
    /256 slots will move.*Group 4 will start on.*quorate cluster shards shop add/s,
    PATIENT,
  )
  await page.getByRole('searchbox', { name: 'Locate a key' }).fill('user/17')
  await expect(region(page, 'Slot ring')).toContainText(/slot 426\s*user\/17\s*owned by group \d/)
  await inBothThemes(page, 'shards-plan')
  await plan.getByRole('button', { name: 'Start' }).click()
  await expect(region(page, 'Group 4 joins')).toContainText(/Done\s*256 of 256 slots have moved\./, PATIENT)
  // The plan had the focus, and is gone.
  await expect(page.getByRole('main').locator(':focus')).toContainText('Group 4 joins')
  await expect(sentence(page)).toHaveText(/^(Writes go on|Idle)\. Each of 4 groups can lose 1\./, PATIENT)
}

/** Kills two members of group 2, and starts them again with the button that the page offers. */
async function breakAndMend(page: Page): Promise<void> {
  const row = region(page, 'Groups')
    .getByRole('row')
    .filter({ has: page.getByRole('rowheader', { name: '2', exact: true }) })
  const marks = await row
    .getByRole('img', { name: /^n\d: / })
    .evaluateAll((all) => all.map((each) => each.getAttribute('aria-label')?.slice(0, 2)))
  await goTo(page, 'Members')
  for (const name of marks.slice(1))
    await page
      .getByRole('row', { name: new RegExp(`^${name}`) })
      .getByRole('button', { name: 'Kill' })
      .click()
  await goTo(page, 'Shards')
  await expect(sentence(page)).toHaveText(
    /^Writes go on for [23] of 4 groups\. Groups? [\d, ]+ \(\d+ of 1,024 slots\) ha(s|ve) lost (its|their) majority\.$/,
    PATIENT,
  )
  await expect(row).toContainText('1 short')
  await inBothThemes(page, 'shards-lost')
  expect((await accessibilityOf(page)).violations).toEqual([])
  await page.getByRole('button', { name: /^Start n\d, n\d$/ }).click()
  await expect(sentence(page)).toHaveText(/^(Writes go on|Idle)\. Each of 4 groups can lose 1\./, PATIENT)
}

test('a store grows by a group, loses one for a while, commits over several, and turns a saga back', async ({
  quorate,
}) => {
  test.setTimeout(300_000)
  const { page } = quorate
  page.setDefaultTimeout(PATIENT.timeout)
  await createAndFill(page)
  await grow(page)
  await breakAndMend(page)

  await goTo(page, 'Transactions')
  const [form, example] = [region(page, 'Run'), page.getByRole('combobox', { name: 'Example' })]
  await run(page, '{"write": [\n  {"kind": "put" "key": "ann"}\n]}')
  await expect(form).toContainText(/line 2/i)
  await example.selectOption({ label: 'Ann pays Ben' })
  await run(page)
  await expect(form).toContainText(/Committed (atomically )?in.*ann = "100"/s, PATIENT)
  await run(page)
  await expect(form).toContainText(/Aborted: (ann|ben) does not have the expected value\./, PATIENT)

  await page.getByRole('radio', { name: 'Saga' }).click()
  await example.selectOption({ label: 'A trip that rolls back' })
  await run(page)
  await expect(region(page, 'Sagas')).toContainText(
    /seats\s*Compensated\..*rooms\s*Compensated\..*car\s*Failed/s,
    PATIENT,
  )
  await inBothThemes(page, 'shards-saga')
  expect(quorate.complaints).toEqual([])
})
