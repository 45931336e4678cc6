/** Whether the shell shows the desktop app's error log. */
import { ref } from 'vue'

export const isErrorLogOpen = ref(false)

export function openErrorLog(): void {
  isErrorLogOpen.value = true
}
