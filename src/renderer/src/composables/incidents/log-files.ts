import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'

/** The log files that were last dropped on the window, or chosen, and how they are read. */
export const useLogFiles = defineStore('logFiles', () => ({
  files: shallowRef<readonly File[]>([]),
  /** Empty: detected. */
  engine: ref(''),
  timeZone: ref(new Intl.DateTimeFormat().resolvedOptions().timeZone),
}))
