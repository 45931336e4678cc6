import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { FunctionsState } from '#contract/functions'
import { useStream } from '../../composables'

/** The functions of this console, for an admin. `state` is a new object after each change, also of a run. */
export const useFunctions = defineStore('functions', () => {
  const state = shallowRef<FunctionsState | null>(null)
  useStream('functions.watch', {}, (next) => (state.value = next))
  return { state }
})
