<script setup lang="ts">
/** The fields of a mapping: the main ones and those that are set, then the rest, folded. */
import { computed, inject, nextTick, ref, watch } from 'vue'
import { Plus, Trash2 } from 'lucide-vue-next'
import { present } from '#core/base'
import { Button, Checkbox, Field, IconButton, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'
import { patchOf } from './changes'
import FieldControl from './FieldControl.vue'
import { defaultOf, pathsOf, rowOf, savedTextOf, type FormField } from './form'
import { FORM, LAYOUTS } from './layout'

/** So few fields are not worth a fold. */
const UNFOLDED_MAX = 4

const props = defineProps<{ fields: readonly FormField[]; parent: string }>()
const { kind, maySet, mistakes, labelOf, textOf } = present(inject(FORM), 'the form')

const isSet = (field: FormField): boolean =>
  (field.saved ?? field.source) !== undefined && savedTextOf(field) !== defaultOf(field.schema)
const isNested = ({ shape }: FormField): boolean => ['mapping', 'toggle', 'record', 'list'].includes(shape)
const hasMistake = (field: FormField): boolean =>
  mistakes.value.has(field.id) || pathsOf(field).some(([, { id }]) => mistakes.value.has(id))

const parts = computed(() => {
  const shown = props.fields.filter((each) => !each.isReadOnly || isSet(each) || hasMistake(each))
  const isMain = (field: FormField): boolean =>
    shown.length <= UNFOLDED_MAX || field.isRequired || isSet(field) || !!LAYOUTS[kind]?.main?.includes(field.key)
  return { div: shown.filter(isMain), details: shown.filter((each) => !isMain(each)) }
})
const isOpen = ref(patchOf(parts.value.details) !== undefined)
watch(mistakes, () => (isOpen.value ||= parts.value.details.some(hasMistake)))

/** Changes the rows of a field, and keeps the focus among them. */
function setRows(field: FormField, rows: FormField[], { currentTarget }: Event): void {
  const group = currentTarget instanceof Element ? currentTarget.closest('fieldset') : null
  const next = rows.length > field.children.length ? ':scope > .row:last-of-type input' : ':scope > .add'
  field.children = rows
  void nextTick(() => group?.querySelector<HTMLElement>(next)?.focus())
}
</script>

<template>
  <template v-for="(part, tag) in parts" :key="tag">
    <component
      :is="tag"
      v-if="part.length > 0"
      class="part"
      :open="tag === 'details' ? isOpen : undefined"
      @toggle="isOpen = $event.target.open"
    >
      <summary v-if="tag === 'details'">{{ tr`More options` }}</summary>
      <div class="fields">
        <template v-for="field of part" :key="field.id">
          <FieldControl
            v-if="!isNested(field)"
            v-model:text="field.text"
            v-model:on="field.isOn"
            v-model:file="field.file"
            :is-nested="parent !== ''"
            :field="field"
            :label="labelOf(field, parent)"
            :hint="textOf('hints', parent, field.key)"
          />
          <fieldset v-else>
            <legend>
              <Checkbox
                v-if="field.shape === 'toggle'"
                v-model="field.isOn"
                :label="labelOf(field, parent)"
                :disabled="field.isReadOnly"
              />
              <template v-else>{{ labelOf(field, parent) }}</template>
            </legend>
            <p v-if="mistakes.has(field.id)" data-mistake role="alert" tabindex="-1">{{ mistakes.get(field.id) }}</p>
            <FieldGroup
              v-if="field.shape === 'mapping' || (field.shape === 'toggle' && field.isOn)"
              :fields="field.children"
              :parent="field.key"
            />
            <template v-else-if="field.shape !== 'toggle'">
              <div
                v-for="(row, index) of field.children"
                :key="row.id"
                class="row"
                role="group"
                :aria-label="`${labelOf(field, parent)} ${index + 1}`"
              >
                <div class="fields">
                  <Field v-if="field.shape === 'record'" :label="textOf('labels', field.key, 'name') ?? ''">
                    <TextInput v-model="row.key" :disabled="field.isReadOnly" />
                  </Field>
                  <FieldControl
                    v-if="!isNested(row)"
                    v-model:text="row.text"
                    v-model:on="row.isOn"
                    :field="row"
                    :label="textOf('labels', field.key, 'value') ?? ''"
                  />
                  <div v-else :class="{ wide: row.children.length > 1 }">
                    <FieldGroup :fields="row.children" :parent="field.key" />
                    <p v-if="mistakes.has(row.id)" data-mistake role="alert" tabindex="-1">
                      {{ mistakes.get(row.id) }}
                    </p>
                  </div>
                </div>
                <IconButton
                  v-if="!field.isReadOnly"
                  :label="`${tr`Remove`}: ${row.key || `${labelOf(field, parent)} ${index + 1}`}`"
                  @press="setRows(field, field.children.toSpliced(index, 1), $event)"
                  ><Trash2 :size="14" aria-hidden="true"
                /></IconButton>
              </div>
              <Button
                v-if="!field.isReadOnly"
                class="add"
                size="s"
                :aria-label="`${tr`Add`}: ${labelOf(field, parent)}`"
                @press="setRows(field, [...field.children, rowOf(field, maySet)], $event)"
              >
                <template #icon><Plus :size="14" aria-hidden="true" /></template>{{ tr`Add` }}
              </Button>
            </template>
          </fieldset>
        </template>
      </div>
    </component>
  </template>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(200px, 1fr));
  align-items: start;
  gap: var(--space-3);
}
.part + .part,
details > .fields {
  margin-top: var(--space-3);
}
summary {
  width: fit-content;
  cursor: pointer;
  color: var(--text-2);
}
fieldset,
.wide {
  grid-column: 1 / -1;
}
legend {
  padding: 0 0 var(--space-1);
  font-weight: var(--weight-strong);
}
fieldset > :deep(.part),
.row {
  padding-left: var(--space-3);
  border-left: 2px solid var(--line);
}
.row {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  gap: var(--space-2);
  margin-bottom: var(--space-3);
}
/* Level with the first control, below its label. */
.row > :deep(button) {
  margin-top: calc(1lh + var(--space-1));
}
[data-mistake] {
  color: var(--state-lost);
  font-size: var(--text-s);
}
</style>
