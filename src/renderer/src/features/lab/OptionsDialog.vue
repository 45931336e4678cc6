<script setup lang="ts">
/**
 * Confirms a change of options: the new values, the effect on each member, and the fault tolerance during the rollout.
 */
import { computed, ref, shallowRef, watch } from 'vue'
import type { Result } from '#core/base'
import type { OptionsPlan, ManagedClusterState } from '#contract/managed'
import { changedOptions, optionNames, OPTIONS, type ProtocolOptions } from '#managed/core/protocols'
import OptionFields from '../../components/managed/OptionFields.vue'
import PlanDialog from '../../components/managed/PlanDialog.vue'
import { OPTION_NAME_LABELS } from '../../composables/labels/managed'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import { labelIn, tr } from '../../ui/i18n'
import { toDisplayValue } from './options'
import { useOptionText } from './useOptionText'

/** `goOn`: resumes the rollout on the remaining members, with no new values. */
const mode = defineModel<'change' | 'goOn' | null>({ required: true })
const props = defineProps<{
  sandbox: ManagedClusterHandle
  state: ManagedClusterState
  cluster: string
  critical: boolean
  /** Values that the form opens with. */
  preset?: ProtocolOptions | undefined
}>()
const PLAN_DEBOUNCE_MS = 200
const textOf = useOptionText()
const draft = ref<ProtocolOptions>({})
/** The plan; null while it is being computed. */
const planned = shallowRef<Result<OptionsPlan> | null>(null)
const plan = computed(() => (planned.value?.ok ? planned.value.value : null))
const refused = computed(() => (planned.value?.ok === false ? planned.value.error : (plan.value?.refused ?? null)))

const wanted = computed(() =>
  mode.value === 'goOn' ? {} : changedOptions(props.state.protocol, props.state.options, draft.value),
)
const isSame = computed(() => mode.value === 'change' && Object.keys(wanted.value).length === 0)
const electable = computed(() =>
  props.state.nodes.filter(({ member }) => member !== 'witness').map(({ nodeId }) => nodeId),
)
const isRunning = computed(() => props.state.phase !== 'stopped')
const lockedOptions = computed(() =>
  Object.fromEntries(
    optionNames(props.state.protocol)
      .filter((option) => isRunning.value && OPTIONS[option].changes === 'stopped')
      .map((option) => [option, tr`Can only be changed while the cluster is stopped, for all members together.`]),
  ),
)

watch(
  mode,
  (now) => {
    if (now !== null) draft.value = { ...props.state.options, ...props.preset }
  },
  { immediate: true },
)
watch(
  [mode, wanted],
  (_now, _before, onCleanup) => {
    planned.value = null
    if (mode.value === null || isSame.value) return
    let isSuperseded = false
    const fetchPlan = async (): Promise<void> => {
      const result = await props.sandbox.planOptions(wanted.value)
      if (!isSuperseded) planned.value = result
    }
    const timer = setTimeout(() => void fetchPlan(), mode.value === 'goOn' ? 0 : PLAN_DEBOUNCE_MS)
    onCleanup(() => {
      isSuperseded = true
      clearTimeout(timer)
    })
  },
  { immediate: true },
)
const tolerates = computed(() =>
  plan.value === null || plan.value.canLose === null || plan.value.restarts.length === 0
    ? []
    : [
        { canLose: plan.value.canLose, when: tr`now` },
        { canLose: plan.value.canLose - 1, when: tr`while a member restarts` },
      ],
)
</script>

<template>
  <PlanDialog
    v-if="mode"
    :title="mode === 'goOn' ? tr`Resume the change to ${cluster}` : tr`Change the options of ${cluster}`"
    :text="tr`From now on, each member will use the new values when it starts.`"
    :confirm="mode === 'goOn' ? tr`Resume` : tr`Change the options`"
    :type-name="critical ? cluster : undefined"
    :held="plan === null"
    :tolerates="tolerates"
    :refused="refused"
    :run="() => sandbox.setOptions(wanted)"
    :failed="tr`Could not change the options`"
    :done="({ restarts }) => (restarts.length > 0 ? tr`The new options were accepted` : tr`The options were changed`)"
    @close="mode = null"
  >
    <template #default="{ busy }">
      <OptionFields
        v-if="mode === 'change'"
        v-model="draft"
        :protocol="state.protocol"
        :is-sharded="state.shards !== undefined"
        :members="electable"
        :held="lockedOptions"
        :disabled="busy"
      />
      <section
        class="plan"
        :class="{ ruled: mode === 'change' }"
        :aria-label="tr.context('options')`Plan`"
        :aria-busy="planned === null && !isSame"
      >
        <h3>{{ tr.context('options')`Plan` }}</h3>
        <p v-if="isSame" class="faint">{{ tr`Change a value to preview the plan.` }}</p>
        <template v-else-if="plan">
          <ul v-if="plan.changes.length > 0" class="changes">
            <li v-for="each of plan.changes" :key="each.option">
              <span>{{ labelIn(OPTION_NAME_LABELS, each.option) }}</span
              ><strong>{{
                tr`${textOf(toDisplayValue(each.option, each.from))} → ${textOf(toDisplayValue(each.option, each.to))}`
              }}</strong>
            </li>
          </ul>
          <p v-if="!refused">
            {{
              plan.restarts.length === 0
                ? tr`Nothing will be restarted. The new values will apply the next time the cluster starts.`
                : tr`Members will restart one at a time, each after the previous one has caught up:`
            }}
          </p>
          <ol v-if="!refused" class="order">
            <li v-for="each of plan.restarts" :key="each.nodeId">
              <strong>{{ each.nodeId }}</strong
              ><span v-if="each.leads" class="faint">{{ tr`transfers leadership first; writes pause briefly` }}</span>
            </li>
          </ol>
          <p v-if="plan.later.length > 0" class="faint">
            {{ tr`Members that are down will use the new values when they start: ${plan.later.join(', ')}.` }}
          </p>
        </template>
        <p v-else-if="!refused" class="faint">{{ tr`Loading…` }}</p>
      </section>
    </template>
  </PlanDialog>
</template>

<style scoped>
.plan {
  display: grid;
  gap: var(--space-2);
  min-height: 62px;
  align-content: start;
  padding-bottom: var(--space-3);
}
.plan.ruled {
  margin-top: var(--space-4);
  padding-top: var(--space-3);
  border-top: 1px solid var(--line);
}
.changes li {
  display: flex;
  justify-content: space-between;
  gap: var(--space-3);
  font-variant-numeric: tabular-nums;
}
.order {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-4);
  counter-reset: member;
}
.order li {
  display: flex;
  align-items: baseline;
  gap: var(--space-1);
}
.order li::before {
  counter-increment: member;
  content: counter(member) '.';
  color: var(--text-3);
  font-variant-numeric: tabular-nums;
}
</style>
