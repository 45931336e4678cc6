import { UNIT_MS } from '#core/base'
import { expect, test } from './support'
import { command } from './support/command'
import { attachFleet, openPast, startFleet, wholeMinute, type Job } from './support/fleet'
import { accessibilityOf, inBothThemes } from './support/story'

const CLUSTERS = 20
const CLICKS_MAX = 5

test('five clicks lead from 20 clusters to the job behind the highest lag of the last hour @variant', async ({
  quorate,
}) => {
  const fleet = await startFleet(CLUSTERS)
  try {
    const clusterIds = await attachFleet(quorate.dataDirectory, fleet)
    const toMs = wholeMinute(Date.now())
    const job = (number: number, name: string, minutesAgo: number, seconds: number): [string, Job] => {
      const fromMs = toMs - minutesAgo * UNIT_MS.min
      return [clusterIds[number - 1] ?? '', { name, seconds, fromMs, toMs: fromMs + 3 * UNIT_MS.min }]
    }
    // The highest peak is older than an hour, and the default range holds only a lower one.
    const jobs = new Map([job(3, 'restore', 75, 90), job(17, 'nightly-import', 45, 38), job(8, 'reindex', 12, 12)])
    const page = await quorate.restart(async () => {
      const fromMs = toMs - 80 * UNIT_MS.min
      const past = openPast(quorate.dataDirectory, fromMs)
      clusterIds.forEach((id) => past.begin(id))
      past.seed({ clusterIds, fromMs, toMs, jobs, flushEveryMs: UNIT_MS.h })
      past.history.close()
    })
    await page.evaluate(() => {
      const count = (): void => sessionStorage.setItem('clicks', String(Number(sessionStorage.getItem('clicks')) + 1))
      addEventListener('click', count, true)
      // A native list is opened with one click, and its option chosen with another.
      addEventListener('change', () => [count(), count()], true)
    })

    await page.locator('.time-bar').getByRole('combobox').selectOption({ label: '1 h' })
    await page
      .getByRole('columnheader', { name: /Replication lag/ })
      .getByRole('button')
      .click()
    const rows = page.locator('tr.row')
    await expect(rows.first()).toContainText('shop-17')
    await expect(rows.nth(1)).toContainText('shop-8')
    await expect(page.getByRole('region', { name: 'Compare' })).toContainText(/shop-17 38 s.*shop-8 12 s.*17 others/)
    await inBothThemes(page, 'overview-peaks')
    expect.soft((await accessibilityOf(page)).violations).toEqual([])

    await rows
      .first()
      .getByRole('button', { name: /^Replication lag: peak of 38 s/ })
      .click()
    const chart = page.getByRole('slider', { name: 'Replication lag' })
    const shownMinutes = async (): Promise<number> =>
      chart.evaluate(({ ariaValueMin, ariaValueMax }) => (Number(ariaValueMax) - Number(ariaValueMin)) / 60_000)
    await expect.poll(shownMinutes).toBeCloseTo(60)
    await page.locator('.time-bar').getByRole('button', { name: 'Zoom in' }).click()
    await expect.poll(shownMinutes).toBeLessThan(5)
    const card = page.getByRole('region', { name: 'What differed' })
    await expect(card.locator('[data-finding="lag"]')).toContainText(/pg2.*nightly-import/)
    expect(Number(await page.evaluate(() => sessionStorage.getItem('clicks')))).toBeLessThanOrEqual(CLICKS_MAX)

    const { clusters } = JSON.parse(await command(quorate, 'activity', '--since', '1h', '--json'))
    expect(clusters.slice(0, 2)).toMatchObject([
      { cluster: 'shop-17', lag: { unit: 'seconds', value: 38 } },
      { cluster: 'shop-8', lag: { value: 12 } },
    ])
    expect(quorate.complaints).toEqual([])
  } finally {
    fleet.close()
  }
})
