<script setup lang="ts">
/** The course of an incident, then what people did about it. An entry opens its moment; later ones are dimmed. */
import { computed, ref, type Component } from 'vue'
import { personOf } from '#contract/approvals'
import { Bell, Check, Crown, EyeOff, FlaskConical, MessageSquare, Server, Unlink, Wrench } from 'lucide-vue-next'
import { accountsOf, isNoLongerObserved, NOTE_LIMITS, omittedPartCount, type IncidentPart } from '#contract/incidents'
import { deedsOf } from '#contract/judgement-fields'
import { CONSOLE } from '#core/observe'
import FormDialog from '#renderer/components/editing/FormDialog.vue'
import TriggeredRuns from '#renderer/components/functions/TriggeredRuns.vue'
import { useAccess, useClusters, useConsole, useMessageFormatter, useMoments, useTime } from '#renderer/composables'
import { acknowledgementsOf, isRecorded, type IncidentRow } from '#renderer/composables/incidents/rows'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { Field, Panel, TextInput } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { ACTIVITY_HEADINGS } from './labels'

interface Entry {
  readonly atMs: number
  readonly icon: Component
  readonly text: string
  readonly note?: string
  readonly clusterId?: string | undefined
}

const props = defineProps<{ row: IncidentRow }>()
defineEmits<{ open: [atMs: number, clusterId: string | undefined] }>()
const ICONS = {
  fault: FlaskConical,
  member: Server,
  election: Crown,
  link: Unlink,
  alert: Bell,
  unseen: EyeOff,
} as const
const FOLDED_MAX = 8
const [access, client, clusters, moments, time] = [useAccess(), useConsole(), useClusters(), useMoments(), useTime()]
const [formatMessage, incidentText] = [useMessageFormatter(), useIncidentText()]
const incident = computed(() => props.row.incident)

function alertNoteOf({ alertId, atMs }: IncidentPart): string {
  if (alertId === undefined || atMs > (time.viewMs ?? Infinity)) return ''
  const { dependents } = incident.value
  const alert = props.row.alerts.find(({ id }) => id === alertId)
  if (!alert && isNoLongerObserved(incident.value)) return tr`no longer observed`
  // Past alerts are known of one cluster only.
  if (!alert) return dependents && !time.isLive ? '' : tr`resolved`
  const members = moments.membersOf(alert.clusterId)
  const names = members.flatMap(({ nodeId, name }) => (alert.by.includes(nodeId) ? name : [])).join(tr`, `)
  const state = alert.silencedUntilMs === null ? tr`firing` : tr`silenced`
  return names && !alert.by.includes(CONSOLE) ? `${tr`reported by ${names}`} · ${state}` : state
}

const showsAll = ref(false)
const parts = computed(() => {
  const all = incident.value.parts
  return showsAll.value || all.length <= FOLDED_MAX
    ? all
    : all.filter(({ kind }) => kind !== 'link').slice(0, FOLDED_MAX)
})
const course = computed(() =>
  parts.value.map((part): Entry => ({
    atMs: part.atMs,
    clusterId: part.clusterId ?? incident.value.clusterId,
    icon: ICONS[part.kind],
    text: formatMessage(part.sentence),
    note: alertNoteOf(part),
  })),
)
const done = computed((): Entry[] => {
  const { judgement, notes = [] } = incident.value
  return [
    ...deedsOf({ judgement, acknowledgements: acknowledgementsOf(props.row) }).map(({ kind, sentence, ...deed }) => ({
      ...deed,
      icon: kind === 'action' ? Wrench : Check,
      text: formatMessage(sentence),
    })),
    ...notes.map(({ atMs, by, text }) => ({ atMs, icon: MessageSquare, text: tr`${personOf(by)}: ${text}` })),
  ].sort((one, other) => one.atMs - other.atMs)
})

const [isNoting, draft] = [ref(false), ref('')]
/** A note is kept with one account, and seen by those who see its cluster. */
const noted = computed(() => accountsOf(incident.value).find(({ clusterId }) => access.can('operate', clusterId)))
const addNote = () =>
  client.call('incidents.note', { incidentId: (noted.value ?? incident.value).id, text: draft.value })
</script>

<template>
  <Panel flush :heading="tr.context('incidents')`Activity`">
    <template #tools>
      <button
        v-if="incident.parts.length > FOLDED_MAX"
        type="button"
        class="q-link"
        :aria-expanded="showsAll"
        @click="showsAll = !showsAll"
      >
        {{ showsAll ? tr`Show fewer` : tr`Show all ${incident.parts.length}` }}
      </button>
      <button v-if="isRecorded(incident) && noted" type="button" class="q-link" @click="isNoting = true">
        {{ tr`Add note` }}
      </button>
    </template>
    <div class="q-divided">
      <template v-for="(entries, name) in { course, done }" :key="name">
        <div v-if="entries.length > 0" class="entries">
          <h3 v-if="name === 'done'">{{ tr.context('incidents')`What was done` }}</h3>
          <ol :aria-label="labelIn(ACTIVITY_HEADINGS, name)">
            <li
              v-for="({ atMs, icon, text, note, clusterId }, at) of entries"
              :key="at"
              :class="{ later: atMs > (time.viewMs ?? Infinity) }"
            >
              <button type="button" :title="tr`Go to this time`" @click="$emit('open', atMs, clusterId)">
                <time>{{ incidentText.short(atMs) }}</time>
              </button>
              <component :is="icon" :size="14" aria-hidden="true" />
              <span class="q-grow"
                ><b v-if="incident.dependents && clusterId">{{ clusters.nameOf(clusterId) }}</b>{{ text }}</span
              >
              <small v-if="note">{{ note }}</small>
            </li>
            <li v-if="name === 'course' && showsAll && omittedPartCount(incident) > 0" class="faint">
              {{ tr`${omittedPartCount(incident)} more in the event list.` }}
            </li>
          </ol>
        </div>
      </template>
    </div>
    <TriggeredRuns
      v-if="
        isRecorded(incident) &&
        !time.recording &&
        access.canAll('admin') &&
        clusters.byId(incident.clusterId)?.site === undefined
      "
      :incident-id="incident.id"
    />
    <FormDialog
      v-if="isNoting"
      :title="tr`Add note`"
      :action="tr`Add note`"
      :disabled="draft.trim() === ''"
      :send="addNote"
      @done="draft = ''"
      @close="isNoting = false"
    >
      <Field :label="tr`What others should know`"
        ><TextInput v-model="draft" :maxlength="NOTE_LIMITS.charactersMax"
      /></Field>
    </FormDialog>
  </Panel>
</template>

<style scoped>
.entries {
  padding: var(--space-2) var(--space-3);
}
li {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
}
li button {
  flex: none;
  height: 24px;
  padding: 0 var(--space-1) 0 0;
  border: 0;
  background: none;
  color: var(--text-3);
  font-size: var(--text-s);
  cursor: pointer;
}
li button:hover {
  color: var(--accent);
  text-decoration: underline;
}
svg {
  align-self: start;
  margin-top: 5px;
  color: var(--text-3);
}
b {
  margin-right: var(--space-2);
  font-weight: var(--weight-medium);
}
small {
  max-width: 35%;
  text-align: end;
}
.later {
  color: var(--text-3);
  font-style: italic;
}
</style>
