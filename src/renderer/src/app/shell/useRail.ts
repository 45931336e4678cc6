import { defineStore } from 'pinia'
import { ref } from 'vue'

const STORAGE_KEY = 'quorate.rail'

/** Whether the rail shows names beside its icons. Saved in the browser, so that the first paint has the right width. */
export const useRail = defineStore('rail', () => {
  const isExpanded = ref(false)
  try {
    isExpanded.value = localStorage.getItem(STORAGE_KEY) === 'expanded'
  } catch {
    // Local storage may be unavailable; the rail then starts collapsed.
  }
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
