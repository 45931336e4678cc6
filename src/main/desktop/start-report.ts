/** `--report-start`: a package lets no debugger in, so it tells the times of its start itself, as one line of JSON. */
import type { WebContents } from 'electron'

/**
 * Runs in the page, by the page's clock. Usable: the overview has drawn a quorate cluster, whose row names the leader.
 */
const WATCH = `new Promise((resolve) => {
  let shellAtMs
  const look = () => {
    const [paint] = performance.getEntriesByName('first-contentful-paint')
    if (document.querySelector('main')) shellAtMs ??= Date.now()
    if (!paint || !document.querySelector('main .quorate')) return setTimeout(look, 10)
    requestAnimationFrame(() => resolve({ firstPaintAtMs: Math.round(performance.timeOrigin + paint.startTime), shellAtMs, usableAtMs: Date.now() }))
  }
  look()
})`

export async function reportStart(contents: WebContents): Promise<void> {
  const times: unknown = await contents.executeJavaScript(WATCH)
  process.stdout.on('error', () => undefined).write(`${JSON.stringify(times)}\n`)
}
