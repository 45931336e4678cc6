import { defineStore } from 'pinia'
import { ref } from 'vue'

const STORAGE_KEY = 'quorate.rail'
const EXPANDED_FROM_PX = 900

/** Whether the rail shows names beside its icons. Saved in the browser, so that the first paint has the right width. */
export const useRail = defineStore('rail', () => {
  const isExpanded = ref(window.innerWidth >= EXPANDED_FROM_PX)
  try {
    const saved = localStorage.getItem(STORAGE_KEY)
    if (saved !== null) isExpanded.value = saved === 'expanded'
  } catch {
    // Local storage may be unavailable; the default then applies.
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
