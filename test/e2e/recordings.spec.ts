/** A real failover is saved as a recording, and plays the same in another Quorate after its cluster is gone. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import type { Page } from '@playwright/test'
import { present, type Result } from '#core/base'
import { METRICS } from '#core/observe'
import { connectToConsole } from '#console/command-socket'
import { EtcdTestCluster, etcdInstalled } from '../integration/support/etcd-cluster'
import { expect, openQuorate, temporaryFolder, test, type Quorate } from './support'
import {
  accessibilityOf,
  AT_RISK,
  dropFile,
  goTo,
  inBothThemes,
  leaderOf,
  openCluster,
  openIncident,
  QUORATE,
  sentence,
} from './support/story'

/** In seconds from the first entry of the incident. */
const MOMENTS = [-2, 0, 3]

const valueOf = <Value>(result: Result<Value>): Value => present(result.ok ? result.value : null, 'the call succeeds')
const clientOf = async ({ dataDirectory }: Quorate) => present(await connectToConsole(dataDirectory), 'it runs')

/** Kills the leader of an etcd, saves the incident by its button, and ends the etcd. */
async function recordFailover(quorate: Quorate, file: string) {
  const [{ page }, client, etcd] = [quorate, await clientOf(quorate), await EtcdTestCluster.start()]
  try {
    const target = { engine: 'etcd', endpoints: etcd.endpoints, tls: null, auth: null }
    const { id: clusterId } = valueOf(await client.call('engines.attach', { name: 'orders', target }))
    const recordedUntil = (atMs: number) =>
      expect.poll(async () => valueOf(await client.call('history.extent', { clusterId })).toMs).toBeGreaterThan(atMs)
    await openCluster(page, 'orders')
    await expect(sentence(page)).toHaveText(QUORATE)
    await recordedUntil(Date.now() + 2_500)
    const leader = await leaderOf(page)
    await etcd.kill(leader)
    await expect(sentence(page)).toHaveText(AT_RISK)
    const incidentId = (await (await openIncident(page, leader)).getAttribute('data-incident')) ?? ''
    const failedAtMs = present(valueOf(await client.call('incidents.get', { incidentId })).parts[0], 'an entry').atMs
    await recordedUntil(failedAtMs + 4_000)
    valueOf(await client.call('incidents.note', { incidentId, text: 'Learnt <b>later</b>' }))
    await page.getByRole('button', { name: 'Save recording…' }).click()
    await inBothThemes(page, 'recording-export')
    const download = page.waitForEvent('download')
    await page.getByRole('dialog').getByRole('button', { name: 'Save', exact: true }).click()
    await (await download).saveAs(file)
    return { client, clusterId, failedAtMs, title: await page.locator('article .title h2').innerText() }
  } finally {
    await etcd.close()
  }
}

async function step(page: Page, seconds: number): Promise<void> {
  for (let done = 0; done < Math.abs(seconds); done += 1)
    await page
      .locator('.time-bar')
      .getByRole('slider')
      .press(seconds < 0 ? 'ArrowLeft' : 'ArrowRight')
}

test('a failover is exported, and plays the same elsewhere @variant', async ({ quorate, transport }) => {
  test.skip(!etcdInstalled(), 'There is no etcd on this machine. Install it with: apt-get install etcd-server')
  test.setTimeout(180_000)
  const file = path.join(temporaryFolder('recording'), 'failover.qrec')
  const source = await recordFailover(quorate, file)
  const fresh = await openQuorate({ transport, firstCluster: false })
  const [{ page }, client] = [fresh, await clientOf(fresh)]
  try {
    await dropFile(page, 'cut.qrec', readFileSync(file).subarray(0, 500))
    await expect(page.getByText(/This recording is damaged: The file is truncated/).first()).toBeVisible()
    await dropFile(page, 'failover.qrec', readFileSync(file))
    const incident = page.getByRole('article')
    await expect(incident.locator('.title h2')).toHaveText(source.title)
    await expect(incident).toContainText('Learnt <b>later</b>')
    await expect(page.getByRole('region', { name: 'Recording' })).toContainText('not live')
    await expect(page.getByRole('button', { name: /^(Operate|Acknowledge|Silence|Set up|Add.* note)/ })).toHaveCount(0)
    expect((await accessibilityOf(page)).violations).toEqual([])
    await inBothThemes(page, 'recording-incident')

    const pages = [quorate.page, page]
    const { clusterId } = present(valueOf(await client.call('recordings.list', {}))[0], 'it is open')
    for (const each of pages) await each.locator('article ol button:has(time)').first().click()
    for (const [at, seconds] of MOMENTS.entries()) {
      for (const each of pages) await step(each, seconds - (MOMENTS[at - 1] ?? 0))
      await expect(page.locator('.member.down')).toHaveCount(seconds < 0 ? 0 : 1)
      await expect(async () => {
        const shown = '.time-bar .clock, header .headline, .member, header nav a[href$="/incidents"]'
        const [original, played] = await Promise.all(pages.map((each) => each.locator(shown).allInnerTexts()))
        expect(played).toHaveLength(6)
        expect(played).toEqual(original)
      }).toPass({ timeout: 15_000 })
      const toMs = Math.ceil(source.failedAtMs) + seconds * 1_000
      const query = { metrics: [...METRICS], nodeIds: null, fromMs: toMs - 60_000, toMs, pointsMax: 600 }
      const [original, played] = await Promise.all(
        [source, { client, clusterId }].map(async (each) => {
          const { series } = valueOf(await each.client.call('history.series', { ...query, clusterId: each.clusterId }))
          return series.map((points) => JSON.stringify(points)).sort()
        }),
      )
      expect(played?.length).toBeGreaterThan(10)
      expect(played).toEqual(original)
    }
    await inBothThemes(page, 'recording-topology')
    await goTo(page, 'All metrics')
    await expect(page.getByRole('row', { name: /^Memory/ })).toContainText('MiB')

    // The incident shows what was known at the moment.
    await expect(await openIncident(page, /./)).toContainText('Activity')
    await expect(incident).not.toContainText('Learnt')
    await page.locator('.time-bar').getByLabel('Playback speed').selectOption({ label: '5×' })
    await page.locator('.time-bar').getByRole('button', { name: /^Play/ }).click()
    await expect(incident).toContainText('Learnt')

    await page.getByRole('button', { name: 'Close recording' }).click()
    await expect(page.getByRole('group', { name: 'Recordings' })).toHaveCount(0)
    await expect(page.locator('.time-bar .live')).toHaveAttribute('aria-pressed', 'true')
    expect(fresh.complaints).toEqual([])
  } finally {
    for (const each of [client, source.client]) each.close()
    await fresh.close()
  }
})
