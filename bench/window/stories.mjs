// What is done to the page, and the budget of each figure.
import { setTimeout as sleep } from 'node:timers/promises'
import { percentile, rounded, sum, traced, tracedWithKeys } from './measure.mjs'
import { peaks } from './peaks.mjs'

const SETTLE_MS = 4_000
const WATCH_MS = 10_000
/** Two periods of the summaries' numbers. */
const RESTING_MS = 8_000
const EVENTS = 100_000
const DRAG = { stops: 24, movesBetween: 6 }

const beside = (value, budget) => ({ value, budget, met: value <= budget })
const keys = ({ keyToPaintMs, keptUp }) => ({ keptUp, keyToPaintP95Ms: beside(keyToPaintMs, 100) })
const painted = (page) =>
  page.evaluate(() => new Promise((resolve) => globalThis.requestAnimationFrame(() => setTimeout(resolve))))
/** Cheaper for the page than a locator, whose script would be counted. */
const until = (page, selector) =>
  page.evaluate(async (wanted) => {
    const endMs = performance.now() + 60_000
    while (!globalThis.document.querySelector(wanted)) {
      if (performance.now() > endMs) throw new Error(`The page never showed ${wanted}.`)
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  }, selector)

async function overview(page, open) {
  await open('hundred', '/')
  await page.locator('tr.row').first().focus()
  await sleep(SETTLE_MS)
  const resting = await traced(page, () => sleep(RESTING_MS))
  const trace = await tracedWithKeys(page, ['ArrowDown'], () => sleep(WATCH_MS))
  // A machine that is too busy for two rounds a second must not look thrifty.
  return {
    roundsPerSecond: trace.roundsPerSecond,
    restingCpuPercent: beside(resting.cpuPercent, 25),
    cpuPercent: beside(rounded(trace.cpuPercent * Math.max(1, 2 / trace.roundsPerSecond)), 25),
    scriptPercent: rounded((100 * sum(trace.scriptByFrame)) / trace.spans('begin', 'end')[0]),
    longestTaskMs: beside(trace.longestTaskMs, 50),
    ...keys(trace),
  }
}

/** The drawing is dragged about, so that every frame paints it, while all members go on answering. */
async function topology(page, open) {
  await open('thousand', '/settings')
  await until(page, 'nav a.cluster:not(.loading)')
  await sleep(SETTLE_MS)
  const first = await traced(page, async () => {
    await page.evaluate(() => (globalThis.location.hash = '#/clusters/large/topology'))
    await until(page, '.stage canvas[width]')
    await painted(page)
  })
  await sleep(SETTLE_MS)
  const box = await page.locator('.stage canvas[width]').first().boundingBox()
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2]
  await page.mouse.move(x, y)
  await page.mouse.down()
  const trace = await tracedWithKeys(page, ['ArrowRight', 'ArrowDown'], async () => {
    for (let i = 0, endMs = Date.now() + WATCH_MS; Date.now() < endMs; i++)
      await page.mouse.move(x + 40 * Math.sin(i / 9), y)
  })
  const frames = trace.scriptByFrame
  return {
    roundsPerSecond: trace.roundsPerSecond,
    firstDrawingMs: beside(rounded(first.spans('begin', 'end')[0]), 500),
    meanScriptPerFrameMs: beside(rounded(sum(frames) / frames.length), 8),
    frames: {
      count: frames.length,
      medianMs: percentile(frames, 0.5),
      p95Ms: percentile(frames, 0.95),
      longestMs: percentile(frames, 1),
    },
    longestTaskMs: trace.longestTaskMs,
    ...keys(trace),
  }
}

/** Each frame shows other rows than the one before. */
async function events(page, open) {
  await open('chronicle', '/clusters/local/incidents?show=events')
  await page.locator('.scroller').focus()
  await sleep(SETTLE_MS)
  let reached = 0
  const trace = await tracedWithKeys(page, ['PageDown'], async () => {
    reached = await page.locator('.scroller').evaluate(async (list) => {
      while (list.querySelector('.end') || list.scrollTop + list.clientHeight < list.scrollHeight - 1) {
        list.scrollTop += 15_000
        await new Promise((resolve) => globalThis.requestAnimationFrame(resolve))
      }
      return Number(list.querySelector('li:last-child').ariaPosInSet)
    })
  })
  return {
    rowsReached: { value: reached, atLeast: EVENTS, met: reached >= EVENTS },
    longestTaskMs: beside(trace.longestTaskMs, 50),
    ...keys(trace),
  }
}

/** Runs in the page. */
function stampNextMove() {
  const frame = () => new Promise((resolve) => globalThis.requestAnimationFrame(resolve))
  const afterFrame = () =>
    frame().then(() => globalThis.scheduler.postTask(() => undefined, { priority: 'user-blocking' }))
  globalThis.rowsFilled = new Promise((resolve) =>
    globalThis.addEventListener('pointermove', resolve, { once: true, capture: true }),
  ).then(async () => {
    console.timeStamp('moved')
    await afterFrame()
    console.timeStamp('answered')
    if (!globalThis.document.querySelector('.time-bar.at')) throw new Error('The time bar did not move.')
    while (globalThis.document.querySelector('tr[aria-busy=true]')) await afterFrame()
    console.timeStamp('filled')
  })
}

/**
 * The answer is the frame with the ranks, counts and strips of the moment under the pointer. The sentences and figures
 * of all rows in sight follow.
 */
async function timeBar(page, open) {
  await open('hundred', '/')
  await page.locator('.time-bar').getByRole('combobox').selectOption({ label: '1 d' })
  await sleep(SETTLE_MS)
  const { x, y, width, height } = await page.locator('.track').boundingBox()
  const session = await page.context().newCDPSession(page)
  const moveTo = (stop, steps) => page.mouse.move(x + width * 0.99 * (1 - stop / DRAG.stops), y + height - 4, { steps })
  const heaps = []
  await moveTo(0, 1)
  await page.mouse.down()
  const trace = await tracedWithKeys(page, ['Shift'], async () => {
    for (let stop = 1; stop <= DRAG.stops; stop++) {
      await moveTo(stop - 1 / DRAG.movesBetween, DRAG.movesBetween - 1)
      await page.evaluate(stampNextMove)
      await moveTo(stop, 1)
      await page.evaluate(() => globalThis.rowsFilled)
      heaps.push((await session.send('Runtime.getHeapUsage')).usedSize / 1e6)
    }
  })
  const [answers, rows] = [trace.spans('moved', 'answered'), trace.spans('moved', 'filled')]
  return {
    answerP95Ms: beside(percentile(answers, 0.95), 100),
    allRowsP95Ms: beside(percentile(rows, 0.95), 100),
    allRowsMedianMs: percentile(rows, 0.5),
    heapMegabytes: beside(percentile(heaps, 1), 200),
    longestTaskMs: trace.longestTaskMs,
    ...keys(trace),
  }
}

export const STORIES = { peaks, overview, topology, events, timeBar }
