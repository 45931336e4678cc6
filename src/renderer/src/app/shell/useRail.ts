import { defineStore } from 'pinia'
import { onScopeDispose, ref } from 'vue'

const STORAGE_KEY = 'quorate.rail'
const EXPANDED_FROM_PX = 900

function wasCollapsed(): boolean {
  try {
    return localStorage.getItem(STORAGE_KEY) === 'collapsed'
  } catch {
    // Local storage may be unavailable.
    return false
  }
}

/** Whether the rail shows names beside its icons. Saved in the browser, so that the first paint has the right width. */
export const useRail = defineStore('rail', () => {
  const wide = window.matchMedia(`(min-width: ${EXPANDED_FROM_PX}px)`)
  const isExpanded = ref(wide.matches && !wasCollapsed())
  const followWidth = (): void => void (isExpanded.value = wide.matches && !wasCollapsed())
  wide.addEventListener('change', followWidth)
  onScopeDispose(() => wide.removeEventListener('change', followWidth))
  function toggle(): void {
    isExpanded.value = !isExpanded.value
    try {
      localStorage.setItem(STORAGE_KEY, isExpanded.value ? 'expanded' : 'collapsed')
    } catch {
      // The choice then lasts until the window closes.
    }
  }
  return { isExpanded, toggle }
})
