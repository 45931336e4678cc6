/** The saved position and appearance of the window. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import * as v from 'valibot'

const size = v.pipe(v.number(), v.integer(), v.minValue(200), v.maxValue(20_000))
const position = v.pipe(v.number(), v.integer(), v.minValue(-50_000), v.maxValue(50_000))
const stateSchema = v.object({
  bounds: v.nullable(v.object({ x: position, y: position, width: size, height: size })),
  maximized: v.boolean(),
  zoomLevel: v.pipe(v.number(), v.minValue(-5), v.maxValue(5)),
  theme: v.picklist(['system', 'light', 'dark']),
  /** The user has been told that closing the window leaves the app in the tray. */
  knowsTray: v.exactOptional(v.boolean()),
})
export type WindowState = v.InferOutput<typeof stateSchema>
export interface Rectangle {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

export const WINDOW_SIZE = { width: 1360, height: 860, widthMin: 480, heightMin: 400 } as const
export const DEFAULT_WINDOW_STATE: WindowState = { bounds: null, maximized: false, zoomLevel: 0, theme: 'system' }
const VISIBLE_PIXELS_MIN = 100

/** Returns the default state for a missing or corrupt file. A lost window position is not worth an error. */
export function parseWindowState(text: string): WindowState {
  try {
    const parsed = v.safeParse(stateSchema, JSON.parse(text))
    return parsed.success ? parsed.output : DEFAULT_WINDOW_STATE
  } catch {
    return DEFAULT_WINDOW_STATE
  }
}

/** Returns the saved bounds if enough of the window would be visible on a connected screen. */
export function visibleBounds(bounds: Rectangle | null, screens: readonly Rectangle[]): Rectangle | null {
  if (bounds === null) return null
  const overlap = (from: number, length: number, otherFrom: number, otherLength: number): number =>
    Math.min(from + length, otherFrom + otherLength) - Math.max(from, otherFrom)
  const visible = screens.some(
    (screen) =>
      overlap(bounds.x, bounds.width, screen.x, screen.width) >= VISIBLE_PIXELS_MIN &&
      overlap(bounds.y, bounds.height, screen.y, screen.height) >= VISIBLE_PIXELS_MIN,
  )
  return visible ? bounds : null
}

export class WindowStateFile {
  readonly #file: string
  #state: WindowState

  constructor(directory: string) {
    this.#file = path.join(directory, 'window.json')
    this.#state = this.#read()
  }

  get state(): WindowState {
    return this.#state
  }

  #read(): WindowState {
    try {
      return parseWindowState(readFileSync(this.#file, 'utf8'))
    } catch {
      return DEFAULT_WINDOW_STATE
    }
  }

  change(part: Partial<WindowState>): void {
    this.#state = { ...this.#state, ...part }
  }

  /** Writes atomically. On a full disk only the window state is lost. */
  save(): void {
    try {
      writeFileSync(`${this.#file}.new`, JSON.stringify(this.#state), { mode: 0o600 })
      renameSync(`${this.#file}.new`, this.#file)
    } catch {
      // The user could not act on this error.
    }
  }
}
