<script setup lang="ts">
/** Card of one incident: summary, impact, advice and timeline. `brief` fits a side column. */
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { BellOff, Check, ChevronRight, Clock3, FileDown } from 'lucide-vue-next'
import { rootCauseOf } from '#contract/diagnosis'
import { awaitsAcknowledgement, type AlertState } from '#contract/health'
import { adviceKeysOf, type Incident, type IncidentPart } from '#contract/incidents'
import { CONSOLE } from '#core/observe'
import { saveFile } from '../../bridge/desktop'
import { Badge, Button, CopyButton, TextInput } from '../../ui'
import { useAlerts, useClusters, useConsole, useFormat, useTime, useToasts } from '../../composables/index'
import AdviceActions from '../operations/AdviceActions.vue'
import TriggeredRuns from '../functions/TriggeredRuns.vue'
import IncidentCause from './IncidentCause.vue'
import IncidentMark from './IncidentMark.vue'
import IncidentNotes from './IncidentNotes.vue'
import IncidentEntries from './IncidentEntries.vue'
import { isNewPrimary, omittedPartCount, incidentStatusAt, visibleAtMs } from '../../composables/incidents/model'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { useAccess } from '../../composables'
import { useOwnMessageFormatter } from '../../composables/state/useTerms'

/**
 * `alerts` are the cluster's alerts at the moment shown. The `leading` card has the primary button and starts expanded.
 */
const props = defineProps<{
  incident: Incident
  alerts: readonly AlertState[]
  nameOf: (nodeId: string) => string
  brief?: boolean
  leading?: boolean
}>()
const emit = defineEmits<{ silence: [] }>()
const STEPS_MAX = 4
const access = useAccess()
const { t, locale } = useI18n()
const router = useRouter()
const client = useConsole()
const time = useTime()
const toasts = useToasts()
const formatMessage = useOwnMessageFormatter(() => props.incident.clusterId)
const format = useFormat()
const incidentText = useIncidentText()
const clusters = useClusters()
const live = useAlerts()

const displayStatus = computed(() => incidentStatusAt(props.incident, time.viewMs))
/** An incident with dependent clusters has alerts in several clusters. */
const candidateAlerts = computed(() => (props.incident.dependents && time.isLive ? (live.active ?? []) : props.alerts))
const incidentAlerts = computed(() =>
  candidateAlerts.value.filter(
    ({ id, needsAcknowledgement }) =>
      (displayStatus.value !== 'over' || needsAcknowledgement) && props.incident.alertIds.includes(id),
  ),
)
/** Lost writes need a response even after their incident has ended. */
const needsResponse = computed(() => displayStatus.value !== 'over' || incidentAlerts.value.some(awaitsAcknowledgement))
const unacknowledged = computed(() => incidentAlerts.value.filter(({ acknowledged }) => acknowledged === null))
const lastAcknowledgement = computed(
  () =>
    incidentAlerts.value
      .flatMap(({ acknowledged }) => acknowledged ?? [])
      .sort((one, other) => other.atMs - one.atMs)[0],
)
const silenceEndsAtMs = computed(() =>
  Math.min(...incidentAlerts.value.map(({ silencedUntilMs }) => silencedUntilMs ?? Infinity)),
)
const hasAdvice = computed(() => time.isLive && needsResponse.value)

const rootCause = computed(() => rootCauseOf(props.incident.diagnosis))
const downtimeMs = computed(() => {
  const { leaderlessMs, leaderlessSinceMs } = props.incident.cost
  return leaderlessMs + Math.max(0, time.atMs - (leaderlessSinceMs ?? Infinity))
})

const expandedOverride = ref<boolean | null>(null)
const isExpanded = computed(() => expandedOverride.value ?? (props.leading && !props.brief))
const steps = computed(() =>
  props.incident.parts.filter(({ kind }) => kind !== 'link' && kind !== 'alert').slice(0, STEPS_MAX),
)
/** A failed member's silence is the failure itself. */
const precursors = computed(() =>
  (props.incident.changedFirst ?? []).filter(
    ({ metric }) => metric !== 'silent-ms' || !props.incident.parts.some(({ kind }) => kind === 'member'),
  ),
)
const hasPrimary = computed(() => props.incident.parts.some(({ sentence }) => isNewPrimary(sentence)))
const counted = computed(() =>
  (['alert', 'election', 'link'] as const)
    .filter((kind) => props.incident.counts[kind] > 0)
    .map((kind) =>
      t(`incidents.counts.${kind === 'election' && hasPrimary.value ? 'primary' : kind}`, props.incident.counts[kind]),
    ),
)
function noteOf({ alertId, atMs }: IncidentPart): string {
  if (alertId === undefined || atMs > (time.viewMs ?? Infinity)) return ''
  const alert = candidateAlerts.value.find(({ id }) => id === alertId)
  if (!alert && props.incident.what.some(({ key }) => key === 'incident.detached'))
    return t('incidents.alert.unobserved')
  if (!alert) return props.incident.dependents && !time.isLive ? '' : t('incidents.alert.resolved')
  const names = (props.alerts.some(({ id }) => id === alertId) ? alert.by : [])
    .map((id) => (id === CONSOLE ? t('incidents.console') : props.nameOf(id)))
    .join(t('incidents.comma'))
  return [
    names && !props.brief && t('incidents.by', { names }),
    t(alert.silencedUntilMs === null ? 'incidents.alert.firing' : 'incidents.alert.silenced'),
  ]
    .filter(Boolean)
    .join(' · ')
}

/** An incident with dependents is shown for several clusters, so its card names the cluster with the root cause. */
const rootClusterName = computed(() => props.incident.dependents && clusters.byId(props.incident.clusterId)?.name)
const clusterOf = ({ clusterId = props.incident.clusterId }: IncidentPart): string =>
  (props.incident.dependents && clusters.byId(clusterId)?.name) ?? ''

function open(atMs: number, clusterId = props.incident.clusterId): void {
  void router.push({ name: 'topology', params: { clusterId } })
  time.goTo(Math.min(atMs, Date.now() - 1))
}

/** The card of a standalone alert is built in the window, so the console has no report for it. */
const isRecorded = computed(() => !props.incident.alertIds.includes(props.incident.id))
const isSaving = ref(false)
async function saveReport(): Promise<void> {
  isSaving.value = true
  const report = await client.call('incidents.report', {
    incidentId: props.incident.id,
    language: locale.value === 'zh-CN' ? 'zh-CN' : 'en',
  })
  const saved = report.ok ? await saveFile(`incident-${props.incident.id}.html`, report.value.html) : report
  isSaving.value = false
  if (!saved.ok) toasts.fail(t('page.saveFailed'), saved.error)
  else if (saved.value.path !== null) toasts.show(t('incidents.saved'), saved.value.path)
}

const card = useTemplateRef<HTMLElement>('card')
const field = useTemplateRef<{ focus(): void }>('field')
/** Null unless a note is being edited. */
const note = ref<string | null>(null)
async function editNote(text: string | null): Promise<void> {
  note.value = text
  await nextTick()
  ;(field.value ?? card.value)?.focus()
}
async function acknowledge(): Promise<void> {
  const text = note.value?.trim() ?? ''
  for (const { id } of unacknowledged.value) {
    const result = await client.call('health.acknowledge', { alertId: id, note: text })
    if (!result.ok) return toasts.fail(t('incidents.notAcknowledged'), result.error)
  }
  await editNote(null)
}
</script>

<template>
  <article
    ref="card"
    class="card"
    :class="[displayStatus, { brief }]"
    tabindex="-1"
    :data-incident="incident.id"
    :aria-label="incidentText.head(incident)"
  >
    <div class="top">
      <IncidentMark class="mark" :standing="displayStatus" :size-px="16" />
      <h2>
        <time>{{ format.when(incident.sinceMs) }}</time> {{ rootClusterName && `${rootClusterName} · `
        }}{{ incidentText.head(incident) }}
      </h2>
      <p v-if="incidentText.rest(incident)">{{ incidentText.rest(incident) }}</p>
      <p class="life faint tabular">
        <Badge v-if="displayStatus === 'silenced'" tone="unknown">{{
          silenceEndsAtMs < Infinity
            ? t('incidents.silentUntil', { when: incidentText.short(silenceEndsAtMs) })
            : t('incidents.alert.silenced')
        }}</Badge>
        <Badge v-if="incident.isRecovering && time.isLive">{{ t('incidents.recovering') }}</Badge>
        <span v-if="displayStatus !== 'over'">{{
          t(time.isLive ? 'incidents.openFor' : 'incidents.openThen', {
            span: format.duration(Math.max(1_000, time.atMs - incident.sinceMs)),
          })
        }}</span>
        <span v-if="incident.untilMs !== null">{{
          t('incidents.overAt', { when: format.when(incident.untilMs), span: incidentText.lasted(incident) })
        }}</span>
        <template v-if="lastAcknowledgement"
          ><Badge
            ><Check :size="12" aria-hidden="true" />{{
              t(lastAcknowledgement.by ? 'incidents.seenBy' : 'incidents.seen', {
                when: incidentText.short(lastAcknowledgement.atMs),
                name: lastAcknowledgement.by,
              })
            }}</Badge
          ><q v-if="lastAcknowledgement.note">{{ lastAcknowledgement.note }}</q></template
        >
      </p>
      <dl v-if="!brief || rootCause" class="facts">
        <div v-if="rootCause || incident.diagnosis">
          <dt>{{ t('incidents.why.cause') }}</dt>
          <dd class="strong">
            {{ formatMessage(rootCause?.sentence ?? { key: 'diagnosis.unknown', parameters: {} }) }}
          </dd>
        </div>
        <div v-if="!rootCause">
          <dt>{{ t('incidents.cause') }}</dt>
          <dd>{{ formatMessage({ key: incident.likelyCause, parameters: {} }) }}</dd>
        </div>
        <div v-if="!brief && downtimeMs > 0" class="figure">
          <dt>{{ t('incidents.report.writeless') }}</dt>
          <dd class="strong tabular">{{ format.duration(downtimeMs) }}</dd>
        </div>
      </dl>
    </div>
    <div class="body">
      <div class="response">
        <template v-if="needsResponse">
          <h3>{{ t('incidents.advice') }}</h3>
          <p v-for="key of adviceKeysOf(incident)" :key="key">{{ formatMessage({ key, parameters: {} }) }}</p>
        </template>
        <div class="tools">
          <AdviceActions
            v-if="hasAdvice"
            :cluster-id="incident.clusterId"
            :advice="incident.advice"
            :former-primary-ids="
              [incident, ...(incident.dependents ?? [])]
                .flatMap(({ lostWrites }) => lostWrites ?? [])
                .map(({ formerPrimaryId }) => formerPrimaryId)
            "
            :alerts="incidentAlerts"
            :primary="leading"
          />
          <Button size="s" :variant="leading && !hasAdvice ? 'primary' : 'default'" @press="open(visibleAtMs(incident))"
            ><template #icon><Clock3 :size="13" aria-hidden="true" /></template>{{ t('incidents.openMoment') }}</Button
          >
          <CopyButton :text="() => incidentText.report(incident)" :label="t('incidents.copy')" />
          <Button v-if="isRecorded && !brief" size="s" :busy="isSaving" @press="saveReport"
            ><template #icon><FileDown :size="13" aria-hidden="true" /></template>{{ t('incidents.save') }}</Button
          >
          <template v-if="hasAdvice && access.can('operate', incident.clusterId)">
            <Button v-if="displayStatus !== 'silenced' && displayStatus !== 'over'" size="s" @press="emit('silence')"
              ><template #icon><BellOff :size="13" aria-hidden="true" /></template>{{ t('incidents.silence') }}</Button
            >
            <Button v-if="!brief && unacknowledged.length > 0 && note === null" size="s" @press="editNote('')">{{
              t('incidents.acknowledge')
            }}</Button>
          </template>
        </div>
        <form
          v-if="note !== null && time.isLive"
          class="note"
          @submit.prevent="acknowledge"
          @keydown.esc.stop="editNote(null)"
        >
          <TextInput
            ref="field"
            v-model="note"
            :label="t('incidents.note')"
            :placeholder="t('incidents.noteHint')"
            :maxlength="500"
          />
          <Button type="submit">{{ t('incidents.acknowledge') }}</Button>
          <Button variant="quiet" @press="editNote(null)">{{ t('page.cancel') }}</Button>
        </form>
      </div>
      <div class="story">
        <IncidentCause
          v-if="incident.diagnosis && !brief"
          class="ruled"
          :incident="incident"
          :diagnosis="incident.diagnosis"
        />
        <div v-if="!brief && precursors.length > 0" class="ruled changes">
          <h3>{{ t('incidents.changedFirst') }}</h3>
          <ol>
            <li v-for="({ atMs, sentence }, at) of precursors" :key="at">
              <time class="faint tabular">{{ format.clock(atMs) }}</time> {{ formatMessage(sentence) }}
            </li>
          </ol>
        </div>
        <IncidentEntries
          v-if="brief && steps.length > 0"
          class="section steps"
          :parts="steps"
          :view-ms="time.viewMs"
          :cluster-of="clusterOf"
          @open="open"
        />
        <div v-if="incident.parts.length > (brief ? steps.length : 0)" class="section">
          <button type="button" class="fold" :aria-expanded="isExpanded" @click="expandedOverride = !isExpanded">
            <ChevronRight :size="13" aria-hidden="true" />{{
              counted.length > 0
                ? t('incidents.parts', { list: counted.join(t('incidents.comma')) })
                : t('incidents.course')
            }}
          </button>
          <template v-if="isExpanded">
            <IncidentEntries
              :parts="incident.parts"
              :view-ms="time.viewMs"
              :cluster-of="clusterOf"
              :note-of="noteOf"
              @open="open"
            />
            <p v-if="omittedPartCount(incident) > 0" class="left-out faint">
              {{ t('incidents.leftOut', { count: omittedPartCount(incident) }) }}
            </p>
          </template>
        </div>
        <IncidentNotes v-if="isRecorded && !brief" :incident="incident" />
        <TriggeredRuns
          v-if="isRecorded && !brief && access.canAll('admin') && clusters.byId(incident.clusterId)?.site === undefined"
          :incident-id="incident.id"
        />
      </div>
    </div>
  </article>
</template>

<style scoped>
.card {
  border: 1px solid var(--line);
  border-left: 3px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow: clip;
  overflow-wrap: anywhere;
  scroll-margin: var(--space-3);
}
.needs-you {
  border-left-color: var(--state-lost);
}
.watch {
  border-left-color: var(--state-risk);
}
.silenced {
  border-left-color: var(--state-unknown);
}
.top {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 2px var(--space-2);
  padding: var(--space-3);
}
.top > :not(.mark) {
  grid-column: 2;
}
.brief .top > :not(.mark, h2) {
  grid-column: 1 / -1;
}
.mark {
  margin-top: 3px;
}
h2 {
  font-size: var(--text-l);
}
h2 time {
  color: var(--text-2);
  font-weight: var(--weight-medium);
}
.life,
.tools {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1) 6px;
}
.life {
  column-gap: var(--space-3);
}
.facts {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2) var(--space-4);
  margin: var(--space-2) 0 0;
}
.facts > div {
  flex: 1 1 auto;
  max-width: 100%;
}
.facts > .figure {
  flex: 0 1 300px;
}
.strong {
  font-weight: var(--weight-medium);
}
.card:not(.brief) .strong {
  font-size: var(--text-l);
}
/* The response comes first for the keyboard, and stands above the story where the card is narrow. */
.body {
  display: flex;
  flex-flow: row-reverse wrap;
}
.response {
  display: grid;
  flex: 1 1 324px;
  grid-template-columns: minmax(0, 1fr);
  align-content: start;
  gap: var(--space-2);
  padding: var(--space-3);
  border-top: 1px solid var(--line);
  box-shadow: -1px 0 var(--line);
}
.brief .response {
  gap: 2px;
  padding-top: 0;
  border-top: 0;
}
.story {
  flex: 999 1 520px;
  min-width: 0;
}
.ruled {
  border-top: 1px solid var(--line);
}
.brief h3,
dt {
  color: var(--text-3);
  font-size: var(--text-s);
}
.changes {
  padding: var(--space-3);
}
.changes ol {
  padding: 0;
  list-style: none;
}
.note {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
  max-width: 560px;
  margin-top: var(--space-2);
}
.section {
  padding: var(--space-1) 0;
  border-top: 1px solid var(--line);
}
.fold {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  width: 100%;
  min-height: 24px;
  padding: 0 var(--space-3);
  border: 0;
  background: none;
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  text-align: left;
}
.fold:focus-visible {
  outline-offset: -2px;
}
.fold[aria-expanded='true'] svg {
  rotate: 90deg;
}
.left-out {
  padding: 3px var(--space-3) 3px 33px;
}
@media (max-height: 760px) {
  .steps:not(:last-child) {
    display: none;
  }
}
.life .badge {
  height: auto;
  padding-block: 2px;
  white-space: normal;
  overflow-wrap: anywhere;
}
</style>
