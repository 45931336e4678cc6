// What the page's thread does while something is done to the page: processor time from Chromium's trace, and the delay
// of keys.
import { setTimeout as sleep } from 'node:timers/promises'

const KEY_EVERY_MS = 230
const RENDERING = new Set(['UpdateLayoutTree', 'Layout', 'HitTest', 'PrePaint', 'Paint', 'Layerize', 'Commit'])

export const rounded = (value) => Math.round(value * 10) / 10
export const percentile = (values, share) =>
  rounded(values.toSorted((a, b) => a - b)[Math.ceil(values.length * share) - 1])
export const sum = (values) => values.reduce((one, other) => one + other, 0)
const cpuMs = ({ tdur = 0 }) => tdur / 1000

/**
 * Script time between one frame and the next: all that is not rendering, so reading messages and collecting garbage
 * count too.
 */
function scriptByFrame(events) {
  const frames = [0]
  let countedUntil = 0
  for (const event of events) {
    if (event.name === 'RunTask') frames[frames.length - 1] += cpuMs(event)
    if (!RENDERING.has(event.name) || event.ts < countedUntil) continue
    frames[frames.length - 1] -= cpuMs(event)
    countedUntil = event.ts + event.dur
    if (event.name === 'Commit') frames.push(0)
  }
  return frames
}

/**
 * `work` may call `console.timeStamp` in the page: `spans` has the processor time from each stamp of one name to the
 * next of another.
 */
export async function traced(page, work) {
  const browser = page.context().browser()
  await browser.startTracing(page, { categories: ['devtools.timeline', 'disabled-by-default-devtools.timeline'] })
  await page.evaluate(() => console.timeStamp('begin'))
  await work()
  await page.evaluate(() => console.timeStamp('end'))
  const all = JSON.parse(await browser.stopTracing()).traceEvents.sort((one, other) => one.ts - other.ts)
  const stamps = (name) => all.filter((event) => event.name === 'TimeStamp' && event.args.data.message === name)
  const [[begin], [end]] = [stamps('begin'), stamps('end')]
  const own = all.filter(({ pid, tid, ts }) => pid === begin.pid && tid === begin.tid && ts >= begin.ts && ts <= end.ts)
  const tasks = own.filter(({ name }) => name === 'RunTask')
  const between = (from, to) => sum(tasks.filter(({ ts, dur }) => ts + dur >= from.ts && ts <= to.ts).map(cpuMs))
  return {
    cpuPercent: rounded((100_000 * between(begin, end)) / (end.ts - begin.ts)),
    longestTaskMs: percentile(tasks.map(cpuMs), 1),
    scriptByFrame: scriptByFrame(own),
    spans: (from, to) =>
      stamps(from).map((first) => between(first, stamps(to).find(({ ts }) => ts >= first.ts) ?? end)),
  }
}

/**
 * As `traced`, with these keys pressed in turn. A key's delay is by the clock, from its press until the next frame is
 * painted.
 */
export async function tracedWithKeys(page, keys, work) {
  await page.evaluate(() => {
    globalThis.keyDelays = []
    const painted = (pressedAt) =>
      globalThis.scheduler.postTask(() => globalThis.keyDelays.push(performance.now() - pressedAt), {
        priority: 'user-blocking',
      })
    globalThis.addEventListener(
      'keydown',
      ({ timeStamp }) => globalThis.requestAnimationFrame(() => painted(timeStamp)),
      true,
    )
  })
  const done = new AbortController()
  async function press() {
    for (let i = 0; !done.signal.aborted; i++)
      await Promise.all([page.keyboard.press(keys[i % keys.length]), sleep(KEY_EVERY_MS)])
  }
  const rounds = () => page.evaluate(() => [globalThis.quorateRounds, performance.now()])
  let [roundsPerSecond, keptUp] = [0, false]
  const trace = await traced(page, async () => {
    const before = await rounds()
    await Promise.all([press(), work().finally(() => done.abort())])
    const after = await rounds()
    keptUp = await page.evaluate(() => !globalThis.document.body.textContent.includes('console is lagging'))
    roundsPerSecond = rounded((1000 * (after[0] - before[0])) / (after[1] - before[1]))
  })
  return {
    ...trace,
    roundsPerSecond,
    keptUp,
    keyToPaintMs: percentile(await page.evaluate(() => globalThis.keyDelays), 0.95),
  }
}
