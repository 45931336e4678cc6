<script setup lang="ts">
/**
 * The members' parameters side by side, or one member's beside the leader's. The differences that matter come first.
 * An edit opens the plan of `set`.
 */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { Pencil } from 'lucide-vue-next'
import { CHECK_TIMEOUT_MS, type ParameterRow } from '#contract/readiness'
import { textOf } from '#core/base'
import {
  useConsole,
  useOperations,
  useFailureFormatter,
  useQueryValue,
  useRequest,
  useTime,
} from '#renderer/composables'
import { READINESS_SEVERITY_LABELS } from '#renderer/composables/labels/incidents'
import { useVerbs } from '#renderer/composables/operations/useVerbs'
import { Badge, Button, FailureNotice, IconButton, LoadingState, Notice, TextInput } from '#renderer/ui'
import { labelIn, tr, translate } from '#renderer/ui/i18n'
import { READINESS_PARAMETER_LABELS } from './labels'
import ParameterCell from './ParameterCell.vue'
import ParameterEditor from './ParameterEditor.vue'

const props = defineProps<{ clusterId: string }>()
const TONES = { critical: 'lost', warning: 'risk', info: 'neutral' } as const
const [client, time, describeFailure] = [useConsole(), useTime(), useFailureFormatter()]
const {
  run,
  value: table,
  failure,
  busy,
} = useRequest((signal) =>
  client.call('readiness.parameters', { clusterId: props.clusterId }, { signal, timeoutMs: CHECK_TIMEOUT_MS }),
)
void run()
const unfolded = ref<Record<string, boolean>>({ differs: true })
const [member, asked] = [useQueryValue('member'), useQueryValue('parameter')]
/** The field does not wait for the address. */
const filter = ref(asked.value)
watch(asked, (name) => (filter.value = name))
watch(filter, (name) => name === asked.value || (asked.value = name))

/** The leader first. `at` is the place in a row's values. */
const members = computed(() =>
  (table.value?.members ?? [])
    .map((each, at) => ({ ...each, at, error: textOf(each, 'error') }))
    .sort((one, other) => Number(other.isLeader) - Number(one.isLeader)),
)
const chosen = computed(() => members.value.filter(({ nodeId }) => nodeId === (member.value || nodeId)))
const unread = computed(() => chosen.value.flatMap(({ name, error }) => (error ? [{ name, error }] : [])))
const rows = computed(() => table.value?.rows.filter(({ values }) => chosen.value.some(({ at }) => values[at])) ?? [])
const columns = computed(() => {
  const shown = new Set([...chosen.value, ...members.value.filter(({ isLeader }) => isLeader).slice(0, 1)])
  return [...shown].filter(({ at }) => rows.value.some(({ values }) => values[at]))
})
/** The value that the others are compared with, and that an edit starts from. */
const firstOf = ({ values }: ParameterRow) => columns.value.map(({ at }) => values[at]).find(Boolean)
const sections = computed(() => {
  const wanted = filter.value.trim().toLowerCase()
  const matching = rows.value.filter(({ name }) => name.toLowerCase().includes(wanted))
  const byStatus = Map.groupBy(matching, ({ status, severity }) => (severity ? 'differs' : status))
  return (['differs', 'expected', 'same'] as const).map((id) => ({
    id,
    rows: byStatus.get(id) ?? [],
    isOpen: wanted !== '' || unfolded.value[id],
  }))
})

const [operations, verbs] = [useOperations(), useVerbs(props.clusterId)]
const offersSet = computed(() => verbs.value.some(({ id }) => id === 'set'))
/** The name of the parameter whose value is being typed. */
const edited = ref<string | null>(null)
const root = useTemplateRef<HTMLElement>('root')
/** The focus returns to the row first, so that the plan's dialog gives it back there. */
async function endEdit(name: string, value?: string): Promise<void> {
  root.value?.querySelector<HTMLElement>('tr.edited th button')?.focus()
  edited.value = null
  await nextTick()
  if (value !== undefined) operations.plan(props.clusterId, 'set', { settings: [{ name, value }] })
}
watch(
  () => operations.of(props.clusterId)[0]?.endedAtMs,
  (endedAtMs) => endedAtMs && run(),
)
</script>

<template>
  <div ref="root" class="q-page">
    <Notice v-if="!time.isLive">{{ tr`These are the current values. Past changes are listed as events.` }}</Notice>
    <div class="q-toolbar">
      <TextInput v-model="filter" type="search" :label="tr`Filter parameters`" :placeholder="tr`Filter parameters`" />
      <Button :busy="busy" @press="run()">{{ tr`Check now` }}</Button>
    </div>
    <FailureNotice v-if="failure" :words="describeFailure(failure)" />
    <LoadingState v-else-if="!table" />
    <Notice v-else-if="member && members.length > 0 && chosen.length === 0">{{
      tr`${member} is not a member of this cluster.`
    }}</Notice>
    <p v-else-if="rows.length === 0 && unread.length === 0" class="faint">
      {{ tr`Quorate reads no parameters here.` }}
    </p>
    <Notice v-for="{ name, error } of unread" :key="name" severity="warning" :title="tr`Could not read ${name}`">{{
      translate(error)
    }}</Notice>
    <details v-for="section of rows.length > 0 ? sections : []" :key="section.id" :open="section.isOpen">
      <summary @click.prevent="unfolded[section.id] = !unfolded[section.id]">
        {{ labelIn(READINESS_PARAMETER_LABELS, section.id) }} <small>{{ section.rows.length }}</small>
      </summary>
      <table v-if="section.isOpen && section.rows.length > 0" class="q-grid">
        <thead>
          <tr>
            <th scope="col">{{ tr`Parameter` }}</th>
            <th v-if="section.id === 'same'" scope="col">{{ tr`Value` }}</th>
            <th v-for="{ name, isLeader } of section.id === 'same' ? [] : columns" :key="name" scope="col">
              {{ name }} <small v-if="isLeader">{{ tr.context('readiness')`leader` }}</small>
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="row of section.rows" :key="row.name" :class="{ edited: edited === row.name }">
            <th scope="row">
              <code>{{ row.name }}</code> <Badge v-if="row.severity" :tone="TONES[row.severity]">{{
                labelIn(READINESS_SEVERITY_LABELS, row.severity)
              }}</Badge>
              <IconButton
                v-if="row.canSet && offersSet"
                size="s"
                :label="tr`Edit ${row.name}`"
                @press="edited = row.name"
                ><Pencil :size="12" aria-hidden="true"
              /></IconButton>
            </th>
            <td v-if="edited === row.name" :colspan="section.id === 'same' ? 1 : columns.length">
              <ParameterEditor
                :name="row.name"
                :value="firstOf(row)?.value ?? ''"
                @plan="endEdit(row.name, $event)"
                @cancel="endEdit(row.name)"
              />
            </td>
            <ParameterCell v-else-if="section.id === 'same'" :setting="firstOf(row)" />
            <template v-else>
              <ParameterCell
                v-for="{ at, error } of columns"
                :key="at"
                :setting="row.values[at]"
                :compared="firstOf(row)"
                :is-unread="Boolean(error)"
              />
            </template>
          </tr>
        </tbody>
      </table>
    </details>
  </div>
</template>

<style scoped>
details {
  overflow-x: auto;
}
summary {
  font-weight: var(--weight-strong);
  outline-offset: -2px;
}
tbody th {
  width: 320px;
}
tbody th :deep(button) {
  margin-block: calc(-1 * var(--space-1));
  vertical-align: middle;
}
</style>
