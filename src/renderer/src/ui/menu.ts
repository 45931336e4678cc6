import type { Component } from 'vue'

/** A menu item, optionally preceded by a separator. */
export interface MenuEntry {
  readonly id: string
  readonly text: string
  readonly hint?: string
  /** What the action does, on a line of its own. */
  readonly about?: string
  /** Why the action is not available, on a line of its own. */
  readonly note?: string
  readonly icon?: Component
  readonly danger?: boolean
  readonly disabled?: boolean
  readonly separatorBefore?: boolean
}
