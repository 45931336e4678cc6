import { inject, type ComputedRef, type InjectionKey } from 'vue'

/** Context that a Field provides to its control, to associate the label, hint and error with it. */
export interface FieldContext {
  readonly id: string
  readonly describedBy: ComputedRef<string | undefined>
  readonly invalid: ComputedRef<boolean>
  readonly required: ComputedRef<boolean>
}
export const FIELD: InjectionKey<FieldContext> = Symbol('field')
export const useField = (): FieldContext | null => inject(FIELD, null)
