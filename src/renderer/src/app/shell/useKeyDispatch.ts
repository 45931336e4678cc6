import { onScopeDispose } from 'vue'
import { keysOf, consumesKey, useKeyboard } from '../../composables'

/**
 * Dispatches all shortcuts from one listener. The latest binding wins; an open dialog blocks all bindings not marked
 * `everywhere`.
 */
export function useKeyDispatch(): void {
  const keyboard = useKeyboard()
  const onKey = (event: KeyboardEvent): void => {
    if (event.defaultPrevented || event.isComposing) return
    const keys = keysOf(event)
    const bindings = keyboard.groups.toReversed().flatMap((group) => group.bindings)
    const binding = bindings.find((each) => each.keys === keys && !each.shownOnly)
    if (!binding) return
    const dialogOpen =
      document.querySelector(
        '[role="dialog"][data-state="open"], [role="alertdialog"][data-state="open"], [role="menu"][data-state="open"]',
      ) !== null
    if (!binding.everywhere && (dialogOpen || consumesKey(event.target, event))) return
    event.preventDefault()
    binding.run(event)
  }
  window.addEventListener('keydown', onKey)
  onScopeDispose(() => window.removeEventListener('keydown', onKey))
}
