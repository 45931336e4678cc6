<script setup lang="ts">
/** The assumptions of a scenario as switches, sliders and selects. */
import { RotateCcw, Unlink } from 'lucide-vue-next'
import type { Assumption, Scenario, Setting, Settings } from '#managed/theory'
import { Button, Select, Slider, Switch } from '../../ui'
import { tr, translate } from '../../ui/i18n'
import { formatFigure } from './figure'
import { variantOf, isSearch } from './model'

const props = defineProps<{ scenario: Scenario; settings: Settings }>()
const emit = defineEmits<{ change: [settings: Settings]; turn: [] }>()
const set = (id: string, setting: Setting): void => emit('change', { ...props.settings, [id]: setting })
function textOf({ id, unit }: Assumption & { kind: 'slider' }): string {
  const n = Number(props.settings[id])
  return unit === 'ms' ? tr`${formatFigure(n)} ms` : `${n}${unit ?? ''}`
}
</script>

<template>
  <section class="assumptions" :aria-label="tr`Assumptions`">
    <header>
      <h2>{{ tr`Assumptions` }}</h2>
      <Button v-if="variantOf(scenario, settings) !== 'holds'" size="s" @press="emit('turn')"
        ><template #icon><RotateCcw :size="13" aria-hidden="true" /></template>{{ tr`Restore assumptions` }}</Button
      >
      <Button v-else-if="!isSearch(scenario)" size="s" :title="translate(scenario.breaks.says)" @press="emit('turn')"
        ><template #icon><Unlink :size="13" aria-hidden="true" /></template>{{ tr`Break it` }}</Button
      >
    </header>
    <ul class="q-divided">
      <li
        v-for="each of scenario.assumptions"
        :key="`${scenario.id} ${each.id}`"
        :class="{ changed: settings[each.id] !== each.value }"
      >
        <component :is="each.kind === 'switch' ? 'label' : 'div'" class="row">
          <span class="name"
            >{{ translate(each.label) }}<small v-if="each.hint">{{ translate(each.hint) }}</small></span
          >
          <Switch
            v-if="each.kind === 'switch'"
            :model-value="settings[each.id] === true"
            :label="translate(each.label)"
            @update:model-value="set(each.id, $event)"
          />
          <span v-else-if="each.kind === 'slider'" class="value tabular">{{ textOf(each) }}</span>
        </component>
        <Slider
          v-if="each.kind === 'slider'"
          :model-value="Number(settings[each.id])"
          :label="translate(each.label)"
          :min="each.min"
          :max="each.atMost ? Number(settings[each.atMost]) : each.max"
          :step="each.step"
          :text="textOf(each)"
          @update:model-value="set(each.id, $event)"
        />
        <Select
          v-else-if="each.kind === 'choice'"
          :model-value="String(settings[each.id])"
          :label="translate(each.label)"
          :options="each.options.map(({ value, label }) => ({ value, text: translate(label) }))"
          @update:model-value="set(each.id, $event)"
        />
      </li>
    </ul>
  </section>
</template>

<style scoped>
header {
  display: flex;
  align-items: center;
  justify-content: space-between;
  min-height: var(--control-s);
  margin-bottom: var(--space-2);
}
ul {
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow: clip;
}
li {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 2px;
  padding: 6px var(--space-3);
}
.changed {
  box-shadow: inset 3px 0 var(--state-risk);
}
.row {
  display: flex;
  align-items: center;
  gap: var(--space-2);
}
.name {
  flex: 1;
  font-weight: var(--weight-medium);
}
small {
  display: block;
}
.value {
  color: var(--text-2);
  white-space: nowrap;
}
</style>
