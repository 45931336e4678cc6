/**
 * Keyboard actions shared by all drawings. The menu key is left to the browser, which turns it into a contextmenu
 * event.
 */
import type { Direction } from './layout'

export interface DrawingKeys {
  move(from: string, direction: Direction): void
  select(id: string): void
  clear(): void
  zoom(factor: number): void
  fit(): void
}

export const DIRECTIONS: Readonly<Record<string, Direction>> = {
  ArrowLeft: 'left',
  ArrowRight: 'right',
  ArrowUp: 'up',
  ArrowDown: 'down',
}
const ZOOM_STEP = 1.25

export function useDrawingKeys(keys: DrawingKeys): { readonly onKey: (event: KeyboardEvent, id: string) => void } {
  function handleKey(event: KeyboardEvent, id: string): boolean {
    const direction = DIRECTIONS[event.key]
    if (direction) keys.move(id, direction)
    else if (event.key === 'Enter' || event.key === ' ') keys.select(id)
    else if (event.key === 'Escape') keys.clear()
    else if (event.key === '+' || event.key === '=') keys.zoom(ZOOM_STEP)
    else if (event.key === '-') keys.zoom(1 / ZOOM_STEP)
    else if (event.key === '0') keys.fit()
    else return false
    return true
  }
  return {
    onKey: (event, id) => {
      if (event.ctrlKey || event.metaKey || event.altKey || !handleKey(event, id)) return
      // Space and the arrow keys also control the time bar, so consume the event.
      event.preventDefault()
      event.stopPropagation()
    },
  }
}
