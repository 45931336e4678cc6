<script setup lang="ts">
/** Assigns the failure domains of each member. A field is saved on Enter or blur; an empty one shows its default. */
import { computed, reactive, watch } from 'vue'
import { DOMAIN_CHARACTERS_MAX, DOMAIN_LEVELS, type DomainLevel } from '#core/observation'
import DeclaredNote from '../../components/config/DeclaredNote.vue'
import {
  useAccess,
  useClusters,
  useConsole,
  useDerivation,
  useFailureFormatter,
  useRequest,
  useToasts,
} from '../../composables'
import { DataTable, FailureNotice, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { LOCATION_LABELS } from './labels'

const props = defineProps<{ clusterId: string }>()
const client = useConsole()
const access = useAccess()
const clusters = useClusters()
const toasts = useToasts()
const describe = useFailureFormatter()
const isEditable = computed(() => access.can('admin', props.clusterId) && !clusters.isDeclared(props.clusterId))
const {
  run: load,
  value: members,
  failure,
} = useRequest(() => client.call('placement.get', { clusterId: props.clusterId }))
const derivation = useDerivation(() => props.clusterId)
watch(
  () => derivation.value?.topology.nodes.length,
  () => load(),
  { immediate: true },
)
const columns = computed(() =>
  (['name', ...DOMAIN_LEVELS] as const).map((id) => ({ id, text: labelIn(LOCATION_LABELS, id) })),
)

/** By level and member, so that saving one field does not reset what is being typed in the next. */
const drafts = reactive(new Map<string, string>())
async function save(nodeId: string, level: DomainLevel): Promise<void> {
  const name = drafts.get(level + nodeId)?.trim() || null
  const saved = await client.call('placement.set', { clusterId: props.clusterId, nodeId, [level]: name })
  if (saved.ok) members.value = saved.value
  else toasts.fail(tr`Could not save the setting`, saved.error)
}
</script>

<template>
  <div class="q-stack">
    <DeclaredNote v-if="clusters.isDeclared(clusterId)" />
    <FailureNotice v-if="failure" :words="describe(failure)" />
    <DataTable :label="tr`Member locations`" :rows="members ?? []" :columns="columns" :row-key="({ id }) => id">
      <template #cell-name="{ row }">{{ row.name }}</template>
      <template v-for="level of DOMAIN_LEVELS" :key="level" #[`cell-${level}`]="{ row }">
        <TextInput
          :model-value="drafts.get(level + row.id) ?? row.assigned[level] ?? ''"
          :label="`${labelIn(LOCATION_LABELS, level)}: ${row.name}`"
          :placeholder="row.assigned[level] ? '' : (row.location[level] ?? '')"
          :maxlength="DOMAIN_CHARACTERS_MAX"
          :disabled="!isEditable"
          @update:model-value="drafts.set(level + row.id, $event)"
          @change="save(row.id, level)"
        />
      </template>
    </DataTable>
  </div>
</template>
