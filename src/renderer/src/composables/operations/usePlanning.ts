import { computed, onScopeDispose, reactive, ref, shallowRef, watch } from 'vue'
import { PREFLIGHT_TIMEOUT_MS, type Refusal } from '#contract/operations'
import type { OfferedVerb, Plan, VerbInput } from '#contract/plans'
import type { Failure } from '#core/base'
import { useNow } from '../../ui/clock'
import { tr, translate } from '../../ui/i18n'
import { useConsole } from '../connection/console'
import { useRequest } from '../connection/useRequest'
import { useToasts } from '../toasts/toasts'
import { draftOf, inputOf } from './form'
import { useOperations, type OperationRequest } from './operations'

/** Longer than the console's own timeout, whose error says more. */
export const PREFLIGHT = { timeoutMs: PREFLIGHT_TIMEOUT_MS + 5_000 } as const
/** After these refusals, the same plan can never be applied. */
const FINAL: ReadonlySet<Refusal['code']> = new Set(['expired', 'already-applied', 'cluster-changed'])

/** Takes a verb from its form to a plan, and applies the plan. */
export function usePlanning({ clusterId, verb: verbId, preset }: OperationRequest, verb: () => OfferedVerb | null) {
  const client = useConsole()
  const operations = useOperations()
  const toasts = useToasts()
  const nowMs = useNow()
  const draft = shallowRef(draftOf(preset))
  const waived = ref<readonly string[]>([])
  const input = computed(() => inputOf(verb()?.inputs ?? {}, draft.value))
  const plan = shallowRef<Plan | null>(null)
  const refusal = shallowRef<Refusal | null>(null)
  const failure = shallowRef<Failure | null>(null)
  const isApplying = ref(false)
  const argumentsKey = computed(() => JSON.stringify([input.value, waived.value]))
  /** The arguments of `plan`; null once it must be made again. */
  const plannedKey = ref<string | null>(null)
  let isOpen = true
  onScopeDispose(() => (isOpen = false))

  const planning = useRequest((signal, given: VerbInput) =>
    client.call(
      'operations.plan',
      { clusterId, verb: verbId, input: given, waive: [...waived.value] },
      { signal, ...PREFLIGHT },
    ),
  )
  const canPlan = computed(() => verb()?.whyNot === null && input.value !== null && !isApplying.value)
  async function makePlan(): Promise<void> {
    if (!canPlan.value || input.value === null) return
    const key = argumentsKey.value
    plannedKey.value = refusal.value = failure.value = null
    const result = await planning.run(input.value)
    if (result === null) return
    plan.value = null
    if (!result.ok) failure.value = result.error
    else if ('refusal' in result.value) refusal.value = result.value.refusal
    else [plan.value, plannedKey.value] = [result.value.plan, key]
  }
  // A waiver is given for one plan's condition, and must not carry over to another member.
  watch(
    () => JSON.stringify(input.value),
    () => (waived.value = []),
    { flush: 'sync' },
  )
  function waive(code: string, isWaived: boolean): void {
    waived.value = [...waived.value.filter((each) => each !== code), ...(isWaived ? [code] : [])]
    void makePlan()
  }

  const isExpired = computed(() => plan.value !== null && nowMs.value >= plan.value.expiresAtMs)
  /** The plan that is shown is the one that the form describes, and is still valid. */
  const isCurrent = computed(() => plannedKey.value === argumentsKey.value && !isExpired.value)

  /** Closing the dialog does not cancel the call, so a late refusal becomes a toast. */
  async function apply(confirm: string, reason: string): Promise<void> {
    if (plan.value === null || !isCurrent.value || isApplying.value) return
    const { id, title } = plan.value
    const store = operations.expectRuns()
    refusal.value = failure.value = null
    isApplying.value = true
    const result = await client.call(
      'operations.apply',
      { id, ...(confirm !== '' && { confirm }), ...(reason !== '' && { reason }) },
      PREFLIGHT,
    )
    isApplying.value = false
    const notStarted = tr`${translate(title)}: not started`
    if (!result.ok) {
      failure.value = result.error
      if (!isOpen) toasts.fail(translate(title), result.error)
    } else if ('refusal' in result.value) {
      refusal.value = result.value.refusal
      plan.value = refusal.value.plan ?? plan.value
      if (FINAL.has(refusal.value.code)) plannedKey.value = null
      if (!isOpen) toasts.show(notStarted, translate(refusal.value.message), 'critical')
    } else store([result.value.run])
  }

  return reactive({
    draft,
    waived,
    plan,
    refusal,
    failure,
    canPlan,
    isPlanning: planning.busy,
    isApplying,
    isExpired,
    isCurrent,
    makePlan,
    waive,
    apply,
  })
}

export type Planning = ReturnType<typeof usePlanning>
