<script setup lang="ts">
/** The one plan for all clusters of a host. It is made at once, and again after each choice that changes it. */
import { computed, reactive, ref, watch } from 'vue'
import { MAINTENANCE_LIMITS } from '#contract/maintenance'
import { confirmsName } from '#core/base'
import { useClusters, useConsole, useFailureFormatter, useFormat, useRequest } from '../../composables'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { isReadOnly } from '../../composables/operations/form'
import { Button, Checkbox, Dialog, FailureNotice, Field, LoadingState, Notice, Select, TextInput } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import AllowOperations from '../operations/AllowOperations.vue'
import ExplanationNotice from '../operations/ExplanationNotice.vue'
import PlanConditions from '../operations/PlanConditions.vue'
import StepCommands from '../operations/StepCommands.vue'

const props = defineProps<{ host: string }>()
const emit = defineEmits<{ close: [] }>()
const HOURS = [0.5, 1, 2, 4, 8, 24, 72]
const { callTimeoutMs: timeoutMs } = MAINTENANCE_LIMITS
const client = useConsole()
const maintenance = useMaintenance()
const format = useFormat()
const formatFailure = useFailureFormatter()
const clusters = useClusters()
const stop = ref(maintenance.of(props.host)?.stop ?? false)
const forMs = ref<number>(MAINTENANCE_LIMITS.forMs)
const reason = ref('')
const waived = reactive(new Set<string>())
const typed = ref<string[]>([])
const durations = computed(() =>
  HOURS.map((hours) => hours * 3_600_000).map((value) => ({ value, text: format.value.duration(value) })),
)

const request = computed(() => ({ host: props.host, stop: stop.value, waive: [...waived] }))
const planning = useRequest((signal) => client.call('maintenance.plan', request.value, { signal, timeoutMs }))
const starting = useRequest((signal) =>
  client.call(
    'maintenance.start',
    {
      ...request.value,
      forMs: forMs.value,
      confirm: [...typed.value],
      ...(reason.value.trim() && { reason: reason.value }),
    },
    { signal, timeoutMs },
  ),
)
const [{ busy: isPlanning, value: planned }, { busy: isStarting, value: started }] = [planning, starting]
const plan = computed(() => (planned.value && 'plan' in planned.value ? planned.value.plan : null))
const readOnlyIds = computed(
  () => plan.value?.conditions.filter(isReadOnly).flatMap(({ clusterId }) => clusterId ?? []) ?? [],
)
const refusal = computed(
  () => [planned.value, started.value].flatMap((each) => (each && 'refusal' in each ? each.refusal : []))[0],
)
const failure = computed(() => planning.failure.value ?? starting.failure.value)
const canStart = computed(
  () =>
    !isPlanning.value &&
    planning.failure.value === null &&
    plan.value?.canApply === true &&
    plan.value.confirm.every((name, at) => confirmsName(typed.value[at] ?? '', name)),
)

function makePlan(): void {
  started.value = null
  void planning.run()
}
watch(request, makePlan, { immediate: true })

async function start(): Promise<void> {
  const result = canStart.value ? await starting.run() : null
  if (!result?.ok || !('maintenance' in result.value)) return
  maintenance.remember(result.value.maintenance.id)
  emit('close')
}
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="760"
    :title="tr`Start maintenance of ${host}`"
    :description="
      tr`Moves leaders away, drains routes and silences the host’s members. The host stays reserved until you end the maintenance.`
    "
    @update:open="emit('close')"
  >
    <div class="q-stack">
      <div class="q-columns">
        <Field :label="tr`Reason`"><TextInput v-model="reason" :maxlength="200" /></Field>
        <Field :label="tr`Silence for`"><Select v-model="forMs" :options="durations" /></Field>
      </div>
      <Checkbox v-model="stop" :label="tr`Also stop its members`" />
      <div v-if="plan" class="q-stack" :class="{ 'q-outdated': isPlanning }" :aria-busy="isPlanning">
        <AllowOperations
          v-if="readOnlyIds.length > 0"
          :cluster-ids="readOnlyIds"
          :title="tr`Read-only: ${readOnlyIds.map((id) => clusters.nameOf(id)).join(', ')}.`"
          @changed="makePlan"
        />
        <PlanConditions
          :conditions="plan.conditions"
          :waived="[...waived]"
          @changed="makePlan"
          @waive="(code, isWaived) => waived[isWaived ? 'add' : 'delete'](code)"
        />
        <Notice v-if="plan.warnings.length > 0" severity="warning">
          <p v-for="warning of plan.warnings" :key="warning.en">{{ translate(warning) }}</p>
        </Notice>
        <section v-if="plan.steps.length > 0">
          <h3>{{ tr`Steps` }}</h3>
          <ol>
            <li v-for="(step, at) of plan.steps" :key="at">{{ translate(step.title) }}<StepCommands :step="step" /></li>
          </ol>
        </section>
      </div>
      <LoadingState v-else-if="isPlanning" :rows="6" />
    </div>
    <template #foot>
      <div class="q-stack q-grow">
        <FailureNotice v-if="failure" :words="formatFailure(failure)" />
        <ExplanationNotice v-else-if="refusal" :explanation="refusal" />
        <div v-if="plan?.canApply && plan.confirm.length > 0" class="q-columns">
          <Field v-for="(name, at) of plan.confirm" :key="name" :label="tr`Type “${name}” to confirm`">
            <TextInput :model-value="typed[at] ?? ''" mono @update:model-value="typed[at] = $event" @enter="start" />
          </Field>
        </div>
        <div class="q-row end">
          <Button @press="emit('close')">{{ tr`Close` }}</Button>
          <Button :busy="isPlanning" @press="makePlan">{{ tr`Plan again` }}</Button>
          <Button variant="primary" :disabled="!canStart" :busy="isStarting" @press="start">{{
            tr`Start maintenance`
          }}</Button>
        </div>
      </div>
    </template>
  </Dialog>
</template>

<style scoped>
ol {
  padding-left: 2em;
  list-style: decimal;
}
li {
  margin-top: var(--space-1);
  overflow-wrap: anywhere;
}
</style>
