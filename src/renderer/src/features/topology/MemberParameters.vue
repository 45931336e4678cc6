<script setup lang="ts">
/**
 * A member's parameters beside those of the others. The differences that matter come first. An edit opens the plan of
 * `set`.
 */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { Pencil } from 'lucide-vue-next'
import { CHECK_TIMEOUT_MS } from '#contract/readiness'
import { textOf } from '#core/base'
import { useConsole, useOperations, useTranslation, useFailureFormatter, useRequest, useTime } from '../../composables'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Badge, Button, FailureNotice, IconButton, LoadingState, Notice, TextInput } from '../../ui'
import ParameterEditor from './ParameterEditor.vue'

const filter = defineModel<string>('filter', { default: '' })
const props = defineProps<{ clusterId: string; nodeId: string }>()
const TONES = { critical: 'lost', warning: 'risk', info: 'neutral' } as const
const [{ t }, client, time, translate, describeFailure] = [
  useI18n(),
  useConsole(),
  useTime(),
  useTranslation(),
  useFailureFormatter(),
]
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
const own = computed(() => table.value?.members.findIndex(({ nodeId }) => nodeId === props.nodeId) ?? -1)
const error = computed(() => {
  const member = table.value?.members[own.value]
  return member && textOf(member, 'error')
})
const rows = computed(() => table.value?.rows.filter(({ values }) => values[own.value]) ?? [])
/** This member first, then those that have the same kind of parameters. */
const columns = computed(() =>
  (table.value?.members ?? [])
    .map((member, at) => ({ ...member, at }))
    .filter(({ at }) => rows.value.some(({ values }) => values[at]))
    .sort((one, other) => Number(other.at === own.value) - Number(one.at === own.value)),
)
const sections = computed(() => {
  const wanted = filter.value.trim().toLowerCase()
  const matching = rows.value.filter(({ name }) => name.toLowerCase().includes(wanted))
  const byStatus = Map.groupBy(matching, ({ status, severity }) => (severity ? 'differs' : status))
  return (['differs', 'expected', 'same'] as const).map((id) => ({
    id,
    rows: byStatus.get(id) ?? [],
    columns: id === 'same' ? columns.value.slice(0, 1) : columns.value,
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
  <div ref="root" class="parameters">
    <Notice v-if="!time.isLive">{{ t('readiness.parameters.onlyLive') }}</Notice>
    <div class="q-toolbar">
      <TextInput
        v-model="filter"
        type="search"
        :label="t('readiness.parameters.filter')"
        :placeholder="t('readiness.parameters.filter')"
      />
      <Button :busy="busy" @press="run()">{{ t('readiness.check') }}</Button>
    </div>
    <FailureNotice v-if="failure" :words="describeFailure(failure)" />
    <LoadingState v-else-if="!table" />
    <Notice v-else-if="error" severity="warning" :title="t('readiness.unchecked')">{{ translate(error) }}</Notice>
    <p v-else-if="rows.length === 0" class="faint">{{ t('readiness.parameters.none') }}</p>
    <details v-for="section of rows.length > 0 ? sections : []" :key="section.id" :open="section.isOpen">
      <summary @click.prevent="unfolded[section.id] = !unfolded[section.id]">
        {{ t(`readiness.parameters.${section.id}`) }} <small>{{ section.rows.length }}</small>
      </summary>
      <table v-if="section.isOpen && section.rows.length > 0" class="q-grid" :class="section.id">
        <thead>
          <tr>
            <th scope="col">{{ t('readiness.parameters.name') }}</th>
            <th v-for="{ name, isLeader } of section.columns" :key="name" scope="col">
              {{ name }} <small v-if="isLeader">{{ t('readiness.parameters.leads') }}</small>
            </th>
          </tr>
        </thead>
        <tbody>
          <tr
            v-for="{ name, severity, canSet, values } of section.rows"
            :key="name"
            :class="{ edited: edited === name }"
          >
            <th scope="row">
              <code>{{ name }}</code> <Badge v-if="severity" :tone="TONES[severity]">{{
                t(`readiness.severities.${severity}`)
              }}</Badge>
              <IconButton
                v-if="canSet && offersSet"
                size="s"
                :label="t('readiness.parameters.edit', { name })"
                @press="edited = name"
                ><Pencil :size="12" aria-hidden="true"
              /></IconButton>
            </th>
            <td v-if="edited === name" :colspan="section.columns.length">
              <ParameterEditor
                :name="name"
                :value="values[own]?.value ?? ''"
                @plan="endEdit(name, $event)"
                @cancel="endEdit(name)"
              />
            </td>
            <td v-for="{ at } of edited === name ? [] : section.columns" :key="at" :title="values[at]?.origin">
              <code v-if="values[at]?.value">{{ values[at].value }}</code>
              <small v-else>{{ t(values[at] ? 'readiness.unset' : 'readiness.unchecked') }}</small>
              <p v-if="values[at]?.saved !== undefined" class="faint">
                {{ t('readiness.parameters.saved', { value: values[at].saved || t('readiness.unset') }) }}
              </p>
            </td>
          </tr>
        </tbody>
      </table>
    </details>
  </div>
</template>

<style scoped>
.parameters {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  padding-top: var(--space-3);
}
.q-toolbar {
  flex-wrap: nowrap;
}
details {
  overflow-x: auto;
}
summary {
  font-weight: var(--weight-strong);
  outline-offset: -2px;
}
tbody th {
  width: 38%;
}
table.same tbody th {
  width: 60%;
}
tbody th :deep(button) {
  margin-block: calc(-1 * var(--space-1));
  vertical-align: middle;
}
td {
  min-width: 80px;
}
</style>
