<script setup lang="ts">
/** What differed from the time before, in the selected period or else at present. */
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import type { ActivityReport } from '#contract/activity'
import { activityFields, ALSO_IN_PERIOD, type WordedFinding } from '#contract/activity-fields'
import { blockedMember, explainingIncident } from '#contract/activity-periods'
import ActivityFindings from '#renderer/components/activity/ActivityFindings.vue'
import VerbButton from '#renderer/components/operations/VerbButton.vue'
import { useAccess, useClusters, useFormat, useIncidents, useTime } from '#renderer/composables'
import type { TimeRange } from '#renderer/composables/charts/range'
import { Button, CopyButton, Panel } from '#renderer/ui'
import { tr, translate } from '#renderer/ui/i18n'
import PeriodCause from './PeriodCause.vue'

const props = defineProps<{
  clusterId: string
  nodeId: string | undefined
  report: ActivityReport
  isSelected: boolean
}>()
defineEmits<{ clear: [] }>()
const router = useRouter()
const [access, clusters, format, time] = [useAccess(), useClusters(), useFormat(), useTime()]
const fields = computed(() => activityFields(props.report, format.value.clock))
const spanText = ({ fromMs, toMs }: TimeRange): string =>
  tr`${format.value.when(fromMs)} to ${format.value.when(toMs, fromMs)}`
const heading = computed(() => (props.isSelected || !time.isLive ? spanText(props.report.period) : tr`The last minute`))
const against = computed(() => tr`Compared with ${spanText(props.report.before)}`)
const hasLogs = computed(() => access.canQuote(props.clusterId) && clusters.byId(props.clusterId)?.isManaged === false)
const blocked = computed(() => (time.isLive ? blockedMember(props.report, time.atMs) : undefined))
const incidents = useIncidents()
const incident = computed(() => explainingIncident(incidents.partsOf(props.clusterId), props.report.period))

function openLogs(): void {
  time.selection = props.report.period
  void router.push({ name: 'logs', query: { member: props.nodeId } })
}

function copiedText(): string {
  const { title, lead, also, notes } = fields.value
  const { fromMs, toMs } = props.report.period
  const span = tr`${format.value.dateTime(fromMs)} to ${format.value.when(toMs, fromMs)}`
  const linesOf = ({ text, statement }: WordedFinding): string[] => [
    `- ${translate(text)}`,
    ...(statement ? [`  ${statement}`] : []),
  ]
  return [
    `${clusters.nameOf(props.clusterId)} · ${span}`,
    translate(title),
    ...(lead ? linesOf(lead) : []),
    ...(also.length > 0 ? [translate(ALSO_IN_PERIOD), ...also.flatMap(linesOf)] : []),
    ...notes.map(translate),
  ].join('\n')
}
</script>

<template>
  <Panel :class="{ selected: isSelected }" :heading="heading" :aria-label="tr`What differed`">
    <template v-if="isSelected" #tools>
      <button type="button" class="q-link" @click="time.zoomIn()">{{ tr`Zoom in` }}</button>
      <button type="button" class="q-link" @click="$emit('clear')">{{ tr`Clear` }}</button>
    </template>
    <div class="said">
      <p class="verdict" :data-verdict="report.verdict" :aria-live="isSelected ? 'polite' : 'off'">
        {{ translate(fields.title) }}
      </p>
      <PeriodCause v-if="incident" :key="incident.id" :incident="incident" />
      <ActivityFindings :findings="fields.lead ? [fields.lead] : []" :also="fields.also" />
      <p v-for="note of fields.notes" :key="note.en" class="faint">{{ translate(note) }}</p>
      <div class="q-row foot">
        <Button v-if="hasLogs" size="s" @press="openLogs">{{ tr`Logs of this period` }}</Button>
        <CopyButton :text="copiedText" />
        <VerbButton
          v-if="blocked"
          :cluster-id="clusterId"
          verb-id="terminate"
          :input="{}"
          :member="{ clusterId, nodeId: blocked.id, name: blocked.name }"
          :primary="false"
        />
        <small>{{ against }}</small>
      </div>
    </div>
  </Panel>
</template>

<style scoped>
.panel.selected {
  border-color: var(--accent);
}
.said {
  display: flex;
  flex-direction: column;
  gap: var(--space-1);
  height: 100%;
}
.verdict {
  font-size: var(--text-l);
  font-weight: var(--weight-strong);
}
.foot {
  margin-top: auto;
  padding-top: var(--space-2);
}
</style>
