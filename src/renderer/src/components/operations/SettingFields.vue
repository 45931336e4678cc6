<script setup lang="ts">
/** The names and values that `set` changes, a row for each. It suggests the names that the catalogue has. */
import { computed, nextTick, useId, useTemplateRef } from 'vue'
import { Plus, X } from 'lucide-vue-next'
import { ASSIGNMENTS_MAX, isSettingName, type Assignment } from '#contract/plans'
import { useConsole, useRequest } from '../../composables'
import { Button, Field, IconButton, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const model = defineModel<readonly Assignment[]>({ required: true })
const props = defineProps<{ clusterId: string }>()
const emit = defineEmits<{ commit: [] }>()
const BLANK: Assignment = { name: '', value: '' }
const [client, listId] = [useConsole(), useId()]
const { run, value: known } = useRequest((signal) =>
  client.call('readiness.parameterNames', { clusterId: props.clusterId }, { signal }),
)
void run()
const rows = computed(() => (model.value.length > 0 ? model.value : [BLANK]))
const root = useTemplateRef<HTMLElement>('root')

const errorOf = ({ name, value }: Assignment): string | null =>
  (name.trim() === '' && value.trim() === '') || isSettingName(name.trim())
    ? null
    : tr`Enter the name of a parameter, without its value.`

function edit(at: number, change: Partial<Assignment>): void {
  model.value = rows.value.map((row, index) => (index === at ? { ...row, ...change } : row))
}
async function replaceRows(next: readonly Assignment[]): Promise<void> {
  model.value = next
  await nextTick()
  Array.from(root.value?.querySelectorAll<HTMLElement>('input[list]') ?? [])
    .at(-1)
    ?.focus()
}
</script>

<template>
  <div ref="root" class="q-stack tight">
    <div v-for="(row, at) of rows" :key="at" class="setting">
      <Field :label="tr`Parameter`" :error="errorOf(row)">
        <TextInput mono :list="listId" :model-value="row.name" @update:model-value="edit(at, { name: $event })" />
      </Field>
      <Field :label="tr`New value`">
        <TextInput
          mono
          :maxlength="4096"
          :model-value="row.value"
          @update:model-value="edit(at, { value: $event })"
          @enter="emit('commit')"
        />
      </Field>
      <span v-if="rows.length > 1" class="remove">
        <IconButton :label="tr`Remove this parameter`" @press="replaceRows(rows.toSpliced(at, 1))"
          ><X :size="14" aria-hidden="true"
        /></IconButton>
      </span>
    </div>
    <p v-if="rows.length < ASSIGNMENTS_MAX">
      <Button size="s" variant="quiet" @press="replaceRows([...rows, BLANK])">
        <template #icon><Plus :size="13" aria-hidden="true" /></template>
        {{ tr`Add a parameter` }}
      </Button>
    </p>
    <datalist :id="listId">
      <option v-for="{ name } of known?.filter(({ canSet }) => canSet)" :key="name" :value="name" />
    </datalist>
  </div>
</template>

<style scoped>
.setting {
  display: flex;
  align-items: flex-start;
  gap: var(--space-3);
}
.setting > :not(.remove) {
  flex: 1;
}
.remove {
  margin-top: calc(1lh + var(--space-1));
}
</style>
