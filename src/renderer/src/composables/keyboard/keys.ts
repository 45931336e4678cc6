/** A keyboard shortcut of the window or the current page. `?` lists them all. */
import { defineStore } from 'pinia'
import { computed, onScopeDispose, shallowReactive, toValue, type MaybeRefOrGetter } from 'vue'

export interface KeyBinding {
  /** "Mod+Shift+P", "Space", "ArrowLeft", "?". Mod is Command on a Mac and Ctrl elsewhere. */
  readonly keys: string
  readonly text: string
  /** Display form in the shortcuts dialog, if different: "ArrowLeft ArrowRight", "Mod+1–9". */
  readonly shown?: string
  /** Also works while a text field has focus. */
  readonly everywhere?: boolean
  /** Only listed in the shortcuts dialog; handled elsewhere. */
  readonly shownOnly?: boolean
  run(event: KeyboardEvent): void
}

interface Group {
  readonly name: MaybeRefOrGetter<string>
  readonly bindings: MaybeRefOrGetter<readonly KeyBinding[]>
}

export const useKeyboard = defineStore('keyboard', () => {
  const sources = shallowReactive(new Set<Group>())
  const groups = computed(() =>
    [...sources].map((group) => ({ name: toValue(group.name), bindings: toValue(group.bindings) })),
  )
  return { sources, groups }
})

/** Binds keys for the lifetime of the component. A later binding of the same keys takes precedence. */
export function useKeys(name: MaybeRefOrGetter<string>, bindings: MaybeRefOrGetter<readonly KeyBinding[]>): void {
  const keyboard = useKeyboard()
  const group: Group = { name, bindings }
  keyboard.sources.add(group)
  onScopeDispose(() => keyboard.sources.delete(group))
}

export function isMac(): boolean {
  return /Mac|iP(hone|ad)/.test(navigator.userAgent)
}

/**
 * Returns an event's key combination in the format of `KeyBinding.keys`. Shift is included only where it does not
 * change the character.
 */
export function keysOf(event: KeyboardEvent, mac = isMac()): string {
  const mod = mac ? event.metaKey : event.ctrlKey
  const key = event.key === ' ' ? 'Space' : event.key.length === 1 ? event.key.toUpperCase() : event.key
  const letterOrNamed = event.key.length > 1 || event.key === ' ' || /^[a-z]$/i.test(event.key)
  return [mod && 'Mod', event.altKey && 'Alt', event.shiftKey && letterOrNamed && 'Shift', key]
    .filter(Boolean)
    .join('+')
}

/** Returns whether the focused element handles the key itself, as inputs, menus and sliders do. */
export function consumesKey(target: EventTarget | null, event: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return false
  if (target.isContentEditable || target instanceof HTMLTextAreaElement || target instanceof HTMLSelectElement)
    return true
  if (target instanceof HTMLInputElement) return !['checkbox', 'radio', 'button'].includes(target.type)
  if (event.key === 'Enter' && target.closest('a') !== null) return true
  if (event.key === ' ' || event.key === 'Enter')
    return (
      target.closest('button, summary, [role="switch"], [role="checkbox"], [role="radio"], [role="menuitem"]') !== null
    )
  if (event.key.startsWith('Arrow') || event.key === 'Home' || event.key === 'End') {
    return (
      target.closest(
        '[role="slider"], [role="tablist"], [role="menu"], [role="radiogroup"], [role="listbox"], [role="spinbutton"], [role="tree"], [role="grid"]',
      ) !== null
    )
  }
  return false
}
