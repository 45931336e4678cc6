<script setup lang="ts">
/** The settings of a consistency test, and its start or cancel button. */
import { computed, ref } from 'vue'
import { Play, X } from 'lucide-vue-next'
import { CONSISTENCY_TEST_FAULTS, CONSISTENCY_TEST_MODELS } from '#contract/consistency-test'
import { LEVELS } from '#managed/core/machine'
import { Button, ConfirmDialog, Select } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { PROBE_KIND_LABELS, PROBE_LEVEL_LABELS, PROBE_MODEL_LABELS } from './labels'
import type { ConsistencyTestControls } from './useConsistencyTest'

const props = defineProps<{ probe: ConsistencyTestControls; disabled: boolean }>()
const isConfirming = ref(false)
/** Builds select options that include the current value: the command line may have set one that is not a preset. */
const choices = <Value>(usual: readonly Value[], chosen: Value, textOf: (value: Value) => string) =>
  [...new Set([...usual, chosen])].map((value) => ({ value, text: textOf(value) }))
const kindsIn = (joined: string) => CONSISTENCY_TEST_FAULTS.filter((kind) => joined.includes(kind))
const faultsText = (joined: string): string =>
  joined === CONSISTENCY_TEST_FAULTS.join()
    ? tr.context('probe')`all kinds`
    : kindsIn(joined)
        .map((kind) => labelIn(PROBE_KIND_LABELS, kind))
        .join(' + ') || tr`none`
/** The single-key consistency levels, then the transaction models. */
const guaranteeOptions = computed(() => [
  ...LEVELS.map((value) => ({
    value,
    text: labelIn(PROBE_LEVEL_LABELS, value),
    disabled: !props.probe.offered.includes(value),
  })),
  ...CONSISTENCY_TEST_MODELS.filter((value) => value !== 'kv').map((value) => ({
    value,
    text: tr`transactions: ${labelIn(PROBE_MODEL_LABELS, value)}`,
    disabled: !props.probe.hasTransactions,
  })),
])
const guarantee = computed(() =>
  props.probe.settings.model === 'kv' ? props.probe.settings.consistency : props.probe.settings.model,
)
const choose = (chosen: string): void =>
  props.probe.choose({
    consistency: LEVELS.find((each) => each === chosen) ?? 'strong',
    model: CONSISTENCY_TEST_MODELS.find((each) => each === chosen) ?? 'kv',
  })
const clients = computed(() => choices([2, 4, 8, 16, 32], props.probe.settings.clients, String))
const seconds = computed(() => choices([5, 10, 20, 60, 300], props.probe.settings.seconds, (n) => tr`${n} s`))
const faults = computed(() =>
  choices(
    ['partition,kill', ...CONSISTENCY_TEST_FAULTS, CONSISTENCY_TEST_FAULTS.join(), ''],
    props.probe.settings.faults.join(),
    faultsText,
  ),
)

function press(isConfirmed: boolean): void {
  const { probe } = props
  if (probe.isRunning && !isConfirmed) return probe.cancel()
  isConfirming.value = !isConfirmed && probe.hosts.length > 0 && probe.settings.faults.length > 0
  if (!isConfirming.value) void probe.start(isConfirmed)
}
</script>

<template>
  <label
    >{{ tr`Guarantee`
    }}<Select
      :model-value="guarantee"
      :options="guaranteeOptions"
      :disabled="probe.isRunning"
      @update:model-value="choose"
  /></label>
  <label
    >{{ tr`Clients`
    }}<Select
      :model-value="probe.settings.clients"
      :options="clients"
      :disabled="probe.isRunning"
      @update:model-value="probe.choose({ clients: $event })"
  /></label>
  <label
    >{{ tr.context('probe')`Duration`
    }}<Select
      :model-value="probe.settings.seconds"
      :options="seconds"
      :disabled="probe.isRunning"
      @update:model-value="probe.choose({ seconds: $event })"
  /></label>
  <label
    >{{ tr`Faults`
    }}<Select
      :model-value="probe.settings.faults.join()"
      :options="faults"
      :disabled="probe.isRunning"
      @update:model-value="probe.choose({ faults: kindsIn($event) })"
  /></label>
  <Button
    class="go"
    :variant="probe.isRunning ? 'default' : 'primary'"
    :disabled="disabled && !probe.isRunning"
    :busy="probe.isRunning && probe.run?.isCancelled === true"
    @press="press(false)"
  >
    <template #icon><component :is="probe.isRunning ? X : Play" :size="13" aria-hidden="true" /></template
    >{{ probe.isRunning ? tr`Cancel` : probe.run ? tr`Run again` : tr`Start the test` }}
  </Button>
  <ConfirmDialog
    v-model:open="isConfirming"
    :title="tr`Inject faults on remote hosts?`"
    :description="
      tr`The test will disrupt members on ${probe.hosts.join(', ')}. Other clients of this cluster will be affected.`
    "
    :confirm="tr`Start the test`"
    @confirm="press(true)"
  />
</template>

<style scoped>
label {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  color: var(--text-2);
  font-size: var(--text-s);
  white-space: nowrap;
}
.go {
  min-width: 116px;
}
</style>
