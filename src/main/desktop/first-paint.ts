import type { EventEmitter } from 'node:events'

const PAINT_WAIT_MS_MAX = 3_000

/** Resolves when a window is ready to show, or after a few seconds: on Wayland a hidden window may never paint. */
export const firstPaint = (window: Pick<EventEmitter, 'once'>): Promise<void> =>
  new Promise((resolve) => {
    window.once('ready-to-show', () => resolve())
    setTimeout(resolve, PAINT_WAIT_MS_MAX)
  })
