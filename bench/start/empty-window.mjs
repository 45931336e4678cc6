// The measure of `bench -- start`: a window of the same size with one word in it, which reports its first paint as
// Quorate does.
import { app, BrowserWindow } from 'electron'

const PAINT = `new Promise((resolve) => new PerformanceObserver(() => {
  const [paint] = performance.getEntriesByName('first-contentful-paint')
  if (paint) resolve(Math.round(performance.timeOrigin + paint.startTime))
}).observe({ type: 'paint', buffered: true }))`

void app.whenReady().then(async () => {
  const window = new BrowserWindow({ width: 1360, height: 860, show: false })
  window.once('ready-to-show', () => window.show())
  await window.loadURL('data:text/html,empty')
  console.log(JSON.stringify({ firstPaintAtMs: await window.webContents.executeJavaScript(PAINT) }))
})
