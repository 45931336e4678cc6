<script setup lang="ts">
/** The sessions of some members now: totals, the blocking trees, and who holds the connections. */
import { computed, ref, useTemplateRef } from 'vue'
import {
  SESSION_STATES,
  type BlockingRow,
  type ClientGroup,
  type ListedSession,
  type MemberSessions,
  type SessionVerb,
} from '#contract/sessions'
import { t } from '#core/base'
import { useFormat, useOperations, useTime } from '#renderer/composables'
import { useSessions } from '#renderer/composables/sessions/useSessions'
import { DataTable, Notice, Panel, Segmented, TextInput, type Column } from '#renderer/ui'
import { labelIn, locale, tr, translate } from '#renderer/ui/i18n'
import { SESSION_BY_LABELS, SESSION_STATE_LABELS } from './labels'
import type { Member, Reading } from './reading'
import SessionRow from './SessionRow.vue'
import Totals from './Totals.vue'

type OnMember<Row> = Row & { readonly member: Member }

/** `members` is read once. */
const props = defineProps<{ clusterId: string; members: readonly Member[] }>()
const INTERVAL_MS = 5_000
const ROWS_MAX = 100
const format = useFormat()
const [operations, time] = [useOperations(), useTime()]
const element = useTemplateRef<HTMLElement>('root')
/** No row may move under the pointer. */
const isHeld = (): boolean => Boolean(element.value?.querySelector('li:hover'))
// Each member is read by itself, so that a silent one delays no other.
const sources = props.members.map((member) => ({
  member,
  ...useSessions(props.clusterId, member.nodeId, INTERVAL_MS, isHeld),
}))
const readings = computed((): Reading[] =>
  sources.map(({ member, sessions, failure }) => ({ ...member, sessions: sessions.value, failure: failure.value })),
)
const read = computed(() =>
  sources.flatMap(({ member, sessions }) => (sessions.value ? [{ member, ...sessions.value }] : [])),
)
const distinct = (textsOf: (sessions: MemberSessions) => readonly string[]): string[] => [
  ...new Set(read.value.flatMap(textsOf)),
]
const omittedOf = (list: keyof MemberSessions['omitted']): number =>
  read.value.reduce((sum, { omitted }) => sum + omitted[list], 0)

function rootOf(
  { id, depth, blocks, state }: BlockingRow,
  tree: readonly BlockingRow[],
): 'root' | 'likely' | undefined {
  if (depth > 0 || blocks === 0 || state === 'waiting') return undefined
  return tree.some(({ blockedBy, isInferred }) => !isInferred && blockedBy.includes(id)) ? 'root' : 'likely'
}
const blocking = computed(() =>
  read.value.flatMap(({ member, blocking: tree }) => tree.map((row) => ({ ...row, member, root: rootOf(row, tree) }))),
)
/** It speaks only for the members that were read. */
const noneBlocked = computed(
  () =>
    tr`No session is blocked on ${new Intl.ListFormat(locale.value).format(read.value.map(({ member }) => member.name))}`,
)

const view = ref<'clients' | 'sessions'>('clients')
const views = computed(() =>
  (['clients', 'sessions'] as const).map((value) => ({ value, text: labelIn(SESSION_BY_LABELS, value) })),
)
const clients = computed(() =>
  read.value.flatMap((each) => each.clients.map((row) => ({ ...row, member: each.member }))),
)
const HEADINGS = { application: t`Application`, client: t`Client`, member: t.context('activity')`Member` }
const LABELS: Readonly<Record<keyof typeof HEADINGS, (row: OnMember<ClientGroup>) => string>> = {
  application: ({ application }) => application ?? '–',
  client: ({ user, client }) => [user, client].filter(Boolean).join('@'),
  member: ({ member }) => member.name,
}
const columns = computed((): Column<OnMember<ClientGroup>>[] => [
  ...(['application', 'client', 'member'] as const).map((id) => ({
    id,
    text: labelIn(HEADINGS, id),
    sortBy: LABELS[id],
  })),
  ...SESSION_STATES.map((id): Column<ClientGroup> => ({
    id,
    text: labelIn(SESSION_STATE_LABELS, id),
    align: 'end',
    value: ({ states }) => format.value.number(states[id]),
    sortBy: ({ states }) => states[id],
  })),
])
const keyOf = ({ member, application, user, client }: OnMember<ClientGroup>): string =>
  JSON.stringify([member.nodeId, application, user, client])
const search = ref('')
/** Those at work come first, so that one member's idle sessions do not crowd out another's. */
const matching = computed(() =>
  read.value
    .flatMap(({ member, sessions }) => sessions.map((row) => ({ ...row, member })))
    .filter(({ id, application, user, client, statement }) =>
      [id, application, user, client, statement].join(' ').toLowerCase().includes(search.value.trim().toLowerCase()),
    )
    .sort((one, other) => Number(one.state === 'idle') - Number(other.state === 'idle')),
)
const omitted = computed(
  () => omittedOf(view.value) + (view.value === 'sessions' ? Math.max(0, matching.value.length - ROWS_MAX) : 0),
)
const plan = (verb: SessionVerb, { member, ref: session }: OnMember<ListedSession>): void =>
  operations.plan(props.clusterId, verb, { member: member.nodeId, session })
</script>

<template>
  <div ref="root" class="q-stack">
    <Notice v-if="time.recording && read[0]">{{
      tr`These sessions were saved at ${format.when(read[0].atMs)}.`
    }}</Notice>
    <Notice v-else-if="!time.isFleetLive">{{
      tr`These are the current sessions, not those at the selected time.`
    }}</Notice>
    <Totals :readings="readings" />
    <template v-if="read.length > 0">
      <Notice v-for="note of distinct(({ notes }) => notes.map((each) => translate(each)))" :key="note">{{
        note
      }}</Notice>
      <Panel flush :heading="tr`Blocking tree`">
        <p v-if="blocking.length === 0" class="q-inset">{{ noneBlocked }}</p>
        <ul v-else :aria-label="tr`Blocking tree`">
          <SessionRow
            v-for="row of blocking"
            :key="`${row.member.nodeId} ${row.ref}`"
            :class="{ waiter: row.depth > 0 }"
            :style="{ marginLeft: `${Math.min(row.depth, 6) * 16}px` }"
            :aria-level="row.depth + 1"
            :session="row"
            :member="row.member.name"
            :root="row.root"
            @plan="plan($event, row)"
          />
        </ul>
        <p v-if="omittedOf('blocking') > 0" class="q-inset faint">
          {{ tr.context('sessions')`${format.number(omittedOf('blocking'))} more are not shown.` }}
        </p>
      </Panel>
      <Panel flush :heading="tr`All connections`">
        <template #tools><Segmented v-model="view" :label="tr`All connections`" :options="views" /></template>
        <DataTable
          v-if="view === 'clients'"
          class="clients"
          :rows="clients"
          :columns="columns"
          :row-key="keyOf"
          :label="tr`All connections`"
        >
          <template v-for="(labelOf, id) in LABELS" :key="id" #[`cell-${id}`]="{ row }">
            <span translate="no">{{ labelOf(row) }}</span>
          </template>
        </DataTable>
        <template v-else>
          <div class="q-inset">
            <TextInput v-model="search" type="search" :label="tr`Find a session`" :placeholder="tr`Find a session`" />
          </div>
          <ul :aria-label="tr`All connections`">
            <SessionRow
              v-for="row of matching.slice(0, ROWS_MAX)"
              :key="`${row.member.nodeId} ${row.ref}`"
              :session="row"
              :member="row.member.name"
              @plan="plan($event, row)"
            />
          </ul>
        </template>
        <p v-if="omitted > 0" class="q-inset faint">
          {{ tr.context('sessions')`${format.number(omitted)} more are not shown.` }}
        </p>
      </Panel>
      <p class="faint">{{ tr`Literals are redacted. Source: ${distinct(({ source }) => [source]).join('; ')}.` }}</p>
    </template>
  </div>
</template>

<style scoped>
.clients {
  overflow-wrap: anywhere;
}
</style>
