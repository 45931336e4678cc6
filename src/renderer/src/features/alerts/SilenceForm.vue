<script setup lang="ts">
/**
 * Creates a silence, or a maintenance window if `planned`, and previews which alerts it mutes and which still notify.
 * `replaces` edits an existing silence.
 */
import { computed, ref, shallowRef, useTemplateRef } from 'vue'
import { BellOff } from 'lucide-vue-next'
import { allClustersBeside, siteOf } from '#contract/sites'
import { parseTime, type Result } from '#core/base'
import {
  isSilenceActive,
  silenceEndMs,
  SILENCE_LIMITS,
  type NewSilence,
  type Silence,
  type SilenceScope as Scope,
} from '#contract/silences'
import {
  useAlerts,
  useClusters,
  useConsole,
  useFormat,
  useMessageFormatter,
  useSilences,
  useTime,
} from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import FormDialog from '../../components/editing/FormDialog.vue'
import { Field, Segmented, DateTimeInput, TextInput } from '../../ui'
import { labelIn, locale, tr } from '../../ui/i18n'
import { SILENCE_FLAW_LABELS, SILENCE_REACH_LABELS } from './labels'
import { silenceRangeError, fullHourAfter, HOUR_MS, morningAfter, shortTime, unsilencedAlerts } from './silence-draft'
import SilenceScope from './SilenceScope.vue'

const props = defineProps<{
  clusterId: string
  members?: readonly string[]
  rule?: string | null
  planned?: boolean
  replaces?: Silence
}>()
const emit = defineEmits<{ close: [] }>()
const [time, alerts, silences, format, formatMessage] = [
  useTime(),
  useAlerts(),
  useSilences(),
  useFormat(),
  useMessageFormatter(),
]
const UNSILENCED_SHOWN_MAX = 3

const scope = shallowRef<Scope>(
  props.replaces ?? { clusterId: props.clusterId, members: props.members ?? [], rule: props.rule ?? null },
)
const reason = ref(props.replaces?.reason ?? '')
const from = ref(toDateTimeInput(props.replaces?.fromMs ?? fullHourAfter(time.nowMs)))
const until = ref(toDateTimeInput(props.replaces?.untilMs ?? fullHourAfter(time.nowMs) + HOUR_MS))
const end = ref<number | 'morning' | 'chosen'>(props.replaces ? 'chosen' : HOUR_MS)

function timeOf(text: string): number {
  const atMs = parseTime(text, { nowMs: time.nowMs, direction: 'future' })
  return atMs.ok ? atMs.value : Number.NaN
}
const fromMs = computed(() => Math.max(time.nowMs, props.planned ? timeOf(from.value) : 0))
const untilMs = computed(() =>
  end.value === 'chosen'
    ? timeOf(until.value)
    : end.value === 'morning'
      ? morningAfter(fromMs.value)
      : fromMs.value + end.value,
)
const rangeError = computed(() => silenceRangeError(fromMs.value, untilMs.value, time.nowMs))

const at = (atMs: number): string => shortTime(atMs, time.nowMs, locale.value)
const ends = computed(() => [
  ...[HOUR_MS, 4 * HOUR_MS].map((value) => ({ value, text: format.value.span(value) })),
  { value: 'morning' as const, text: '08:00' },
  { value: 'chosen' as const, text: tr`Custom…` },
])
const heading = computed(() => (props.planned ? tr`Maintenance` : tr`Silence`))
const action = computed(() =>
  rangeError.value === null
    ? props.planned
      ? tr`Schedule ${at(fromMs.value)} to ${at(untilMs.value)}`
      : tr`Silence until ${at(untilMs.value)}`
    : heading.value,
)

/** The firing alerts that would notify without this silence. */
const firing = computed(() => {
  const others = (silences.all ?? []).filter(
    (each) =>
      each.id !== props.replaces?.id &&
      siteOf(each.id) === siteOf(props.clusterId) &&
      isSilenceActive(each, time.nowMs),
  )
  const open = props.planned ? [] : (alerts.active ?? [])
  return open.filter(
    (alert) =>
      alert.phase === 'firing' &&
      siteOf(alert.clusterId) === siteOf(props.clusterId) &&
      alert.clusterId === (scope.value.clusterId ?? alert.clusterId) &&
      silenceEndMs(others, alert) === null,
  )
})
const unsilenced = computed(() => unsilencedAlerts(scope.value, firing.value))
const reach = computed(() => (scope.value.rule !== null ? 'rule' : scope.value.members.length > 0 ? 'members' : 'all'))

const reasonInput = useTemplateRef<{ focus(): void }>('reasonInput')
const wasSubmitted = ref(false)
const [client, clusters] = [useConsole(), useClusters()]
/** The silence as the form opened it. A site does not serve revisions. */
const edited =
  props.replaces &&
  !siteOf(props.replaces.id) &&
  client.call('resources.get', { kind: 'silence', name: props.replaces.id })
async function save(wanted: NewSilence): Promise<Result<unknown>> {
  if (!edited) return silences.add({ ...wanted, clusterId: wanted.clusterId ?? allClustersBeside(props.clusterId) })
  const item = await edited
  if (!item.ok) return item
  const spec = {
    reason: wanted.reason,
    cluster: wanted.clusterId && clusters.nameOf(wanted.clusterId),
    members: wanted.members.length > 0 ? wanted.members : null,
    rule: wanted.rule,
    ...(wanted.fromMs !== null && { from: new Date(wanted.fromMs).toISOString() }),
    until: new Date(wanted.untilMs).toISOString(),
  }
  return client.call('resources.change', { kind: 'silence', name: item.value.id, revision: item.value.revision, spec })
}
function send(): Promise<Result<unknown>> | null {
  wasSubmitted.value = true
  if (reason.value.trim() === '') {
    reasonInput.value?.focus()
    return null
  }
  return save({
    clusterId: scope.value.clusterId,
    members: [...scope.value.members],
    rule: scope.value.rule,
    reason: reason.value,
    fromMs: props.planned ? Math.round(fromMs.value) : null,
    untilMs: Math.round(untilMs.value),
    ...(props.replaces && { replaces: props.replaces.id }),
  })
}
</script>

<template>
  <FormDialog
    :title="heading"
    :action="action"
    :width-px="520"
    :disabled="rangeError !== null"
    :send="send"
    @close="emit('close')"
  >
    <fieldset>
      <legend>{{ tr`Scope` }}</legend>
      <SilenceScope v-model="scope" :cluster-id="clusterId" />
    </fieldset>
    <Field v-if="planned" :label="tr`From`"><DateTimeInput v-model="from" /></Field>
    <fieldset>
      <legend>{{ tr`Until` }}</legend>
      <div class="q-row">
        <Segmented v-model="end" :label="tr`Until`" :options="ends" />
        <small v-if="rangeError === null && typeof end !== 'number'">{{
          tr`for ${format.span(untilMs - fromMs)}`
        }}</small>
        <DateTimeInput v-if="end === 'chosen'" v-model="until" :label="tr`Ends at`" />
        <p v-if="rangeError" class="flaw" role="alert">{{ labelIn(SILENCE_FLAW_LABELS, rangeError) }}</p>
      </div>
    </fieldset>
    <Field
      :label="tr`Reason`"
      required
      :error="wasSubmitted && reason.trim() === '' ? tr`A reason is required.` : null"
    >
      <TextInput
        ref="reasonInput"
        data-first
        v-model="reason"
        :maxlength="SILENCE_LIMITS.reasonCharactersMax"
        :placeholder="tr`Why the alerts are silenced`"
      />
    </Field>
    <div class="effect" role="status">
      <BellOff :size="14" aria-hidden="true" />
      <div>
        <p>
          <strong v-if="firing.length > 0">{{
            firing.length === 1
              ? tr`Silences ${String(firing.length - unsilenced.length)} of 1 current alert.`
              : tr`Silences ${String(firing.length - unsilenced.length)} of ${firing.length} current alerts.`
          }}</strong>
          {{ labelIn(SILENCE_REACH_LABELS, reach) }}
        </p>
        <p v-for="alert of unsilenced.slice(0, UNSILENCED_SHOWN_MAX)" :key="alert.id">
          {{ tr`Still notifies: ${formatMessage(alert.sentence)}` }}
        </p>
        <p v-if="unsilenced.length > UNSILENCED_SHOWN_MAX">
          {{ tr`And ${unsilenced.length - UNSILENCED_SHOWN_MAX} more.` }}
        </p>
      </div>
    </div>
  </FormDialog>
</template>

<style scoped>
fieldset {
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
legend {
  margin-bottom: var(--space-1);
  padding: 0;
  font-weight: var(--weight-medium);
}
.flaw {
  font-size: var(--text-s);
  color: var(--state-lost);
}
.effect {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: var(--space-2);
  padding: var(--space-2);
  border-radius: var(--radius-m);
  background: var(--surface-1);
  font-size: var(--text-s);
  color: var(--text-2);
  overflow-wrap: anywhere;
}
.effect svg,
.effect p + p {
  margin-top: 2px;
}
strong {
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
</style>
