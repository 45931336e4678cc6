import { onScopeDispose, ref, type Ref } from 'vue'

/** A dialog that replaces another must not receive the second click of a double click. */
const ARM_DELAY_MS = 500

/** Returns a flag that turns true once the dialog has been open for `ARM_DELAY_MS`. */
export function useClickGuard(): Ref<boolean> {
  const isArmed = ref(false)
  const timer = setTimeout(() => (isArmed.value = true), ARM_DELAY_MS)
  onScopeDispose(() => clearTimeout(timer))
  return isArmed
}
