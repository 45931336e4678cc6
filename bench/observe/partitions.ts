/** `quorate serve` observes 30 brokers with 50,000 partitions. Then a browser opens its pages, and a broker stops. */
import { setTimeout as pause } from 'node:timers/promises'
import { chromium } from 'playwright'
import { LOOPBACK } from '#console/hosts/local/ports'
import { until } from '#test/integration/support/until'
import { say } from '../commit/clients'
import { inTurn, ratioOf } from '../compare/builds'
import { atEnd, cleanUp, millisecondsOf, percentile, TIMEOUT_MS, value, type Figure } from '../fleet/stage'
import { generatedKafka } from './generated-kafka'
import { ask, startServe, temporaryFolder, usageOf, type RunOptions, type Serve } from './serve-process'

const INTERVAL_MS = 15_000
const IDLE_MS = 3_000
/** For the page before. */
const SETTLE_MS = 400
const OPENINGS = 5
/** Each page, with a text that shows that its data has arrived. */
const PAGES = {
  groups: 'min 2',
  topology: 'rack-2',
  consumers: 'Stable',
  'groups?group=events.topic-999-49': 'High watermark',
  health: 'Consumer lag',
}

/** Runs in the page. Returns the time until the frame after the text appears. */
const OPEN = `async (hash, text) => {
  const beganMs = performance.now()
  location.hash = hash
  do await new Promise(requestAnimationFrame)
  while (!document.body.textContent.includes(text) && performance.now() - beganMs < 2000)
  await new Promise((resolve) => setTimeout(resolve))
  return performance.now() - beganMs
}`

async function openPages({ port, token }: Serve, clusterId: string): Promise<Figure[]> {
  const executablePath = process.env['QUORATE_CHROMIUM'] ?? '/usr/bin/chromium'
  const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-software-rasterizer'] })
  atEnd(() => browser.close())
  const page = await browser.newPage({ viewport: { width: 1_440, height: 900 }, locale: 'en-US' })
  await page.goto(`http://${LOOPBACK}:${port}/#token=${token}`)
  await page.getByText('kafka 0').first().waitFor()
  const figures: Figure[] = []
  for (const [path, text] of Object.entries(PAGES)) {
    const times: number[] = []
    while (times.length < OPENINGS) {
      await page.evaluate(`location.hash = '#/clusters/${clusterId}/incidents?show=events'`)
      await page.waitForFunction(`!document.body.textContent.includes('${text}')`)
      await pause(SETTLE_MS)
      times.push(await page.evaluate<number>(`(${OPEN})('#/clusters/${clusterId}/${path}', '${text}')`))
    }
    figures.push({
      what: `opening ${path}, ms`,
      value: percentile(times, 0.5),
      atMost: 200,
      from: { firstMs: times[0] ?? NaN },
    })
  }
  await browser.close()
  return figures
}

async function observeKafka(partitions: number, options: Parameters<typeof startServe>[3]) {
  const kafka = await generatedKafka(30, partitions / 50, 50)
  const serve = await startServe(temporaryFolder(), [kafka.address], INTERVAL_MS, { ...options, measuresPauses: true })
  const { client } = serve
  const clusterId = await until(
    'the cluster',
    TIMEOUT_MS,
    async () => value(await client.call('clusters.list', {}))[0]?.id,
  )
  const list = async (only: 'edge' | null, atMs: number | null = null): Promise<number> =>
    value(
      await client.call('groups.list', {
        clusterId,
        atMs,
        only,
        text: 'topic',
        order: 'worst',
        offset: 0,
        limit: 1,
        held: [],
      }),
    ).matching
  return { kafka, serve, clusterId, list }
}

/** What reading a past moment does to the thread that polls. Its own polls meanwhile count too. */
export async function pastMoment(partitions: number, { warmUpMs, isProfiled }: RunOptions): Promise<Figure[]> {
  const measured = await inTurn(async (build) => {
    const { serve, clusterId, list } = await observeKafka(partitions, { build, isProfiled })
    await until('the partitions', TIMEOUT_MS, async () => (await pause(500), (await list(null)) >= partitions))
    await pause(warmUpMs)
    const atMs = Math.round(Date.now() - warmUpMs / 2)
    const read = await serve.profiled('past', async () => {
      await ask(serve.child, 0)
      const beganMs = performance.now()
      value(await serve.client.call('groups.view', { clusterId, atMs, groupId: null }))
      const listed = await list(null, atMs)
      const tookMs = performance.now() - beganMs
      return { listed, tookMs, ...(await ask<Record<'wallMs' | 'cpuMs', number>>(serve.child, 0)) }
    })
    await cleanUp()
    return read
  })
  const { listed, tookMs, wallMs, cpuMs } = measured.current
  return [
    { what: 'partitions of the past moment', value: listed, atLeast: partitions },
    { what: 'reading its view and a page of them, ms', value: tookMs },
    { what: 'longest pause meanwhile, ms', value: wallMs, atMost: 250, from: { inCpuTimeMs: cpuMs } },
    ...ratioOf('longest pause', measured, (each) => each.wallMs),
  ]
}

export async function manyPartitions({ forMs, isProfiled }: RunOptions): Promise<Figure[]> {
  const idle = await startServe(temporaryFolder(), [], INTERVAL_MS, { measuresPauses: true })
  await pause(IDLE_MS)
  const idleMb = usageOf(idle.child.pid).residentMb
  await idle.stop()

  const { kafka, serve, clusterId, list } = await observeKafka(50_000, { isProfiled })
  const { client, child } = serve
  client.open('clusters.views', {}, () => undefined)
  await pause(2 * INTERVAL_MS)

  await ask(child, 0)
  const [before, beganMs, residentMb] = [usageOf(child.pid), performance.now(), [] as number[]]
  await serve.profiled('partitions', async () => {
    while (performance.now() - beganMs < forMs) residentMb.push(await pause(1_000, usageOf(child.pid).residentMb))
  })
  const { cpuMs, peakMb } = usageOf(child.pid)
  const figures: Figure[] = [
    {
      what: 'processor time, % of a core',
      value: (100 * (cpuMs - before.cpuMs)) / (performance.now() - beganMs),
      atMost: 10,
      from: { startCpuMs: before.cpuMs },
    },
    {
      what: 'most memory above idle, MB',
      value: Math.max(...residentMb) - idleMb,
      atMost: 200,
      from: { idleMb, medianMb: percentile(residentMb, 0.5) - idleMb, withStartMb: peakMb - idleMb },
    },
    { what: 'longest pause in CPU time, ms', value: (await ask<{ cpuMs: number }>(child, 0)).cpuMs },
    { what: 'clusters that are well', value: await serve.countWell(), atLeast: 1 },
    { what: 'partitions', value: await list(null), atLeast: 50_000 },
  ]
  say(`Before the pages: ${JSON.stringify(figures)}`)
  figures.push(...(await openPages(serve, clusterId)))
  say(`Before the stop: ${JSON.stringify(figures.slice(5))}`)
  kafka.stop(29)
  const shown = () =>
    until('the smaller ISRs', TIMEOUT_MS, async () => (await pause(200), (await list('edge')) > 4_000))
  return [...figures, { what: 'a broker stops, until its partitions show it, ms', value: await millisecondsOf(shown) }]
}
