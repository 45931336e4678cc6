<script setup lang="ts">
/** Event filters as chips. Each selection narrows the list; with none, all events are shown. */
import { X } from 'lucide-vue-next'
import { SEVERITIES } from '#contract/receivers'
import { Button } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { ALERT_SEVERITY_LABELS, EVENT_GROUP_LABELS } from './labels'
import { isFiltering, KIND_GROUP_NAMES, kindsOf, NO_FILTERS, toggled, type Filters, type KindGroup } from './model'

const filters = defineModel<Filters>({ required: true })
defineProps<{ members: readonly { readonly id: string; readonly name: string }[] }>()

const hasGroup = (group: KindGroup): boolean => kindsOf([group]).every((kind) => filters.value.kinds.includes(kind))
function toggleGroup(group: KindGroup): void {
  const groups = KIND_GROUP_NAMES.filter((one) => (one === group ? !hasGroup(one) : hasGroup(one)))
  filters.value = { ...filters.value, kinds: kindsOf(groups) }
}
</script>

<template>
  <div class="filters" role="group" :aria-label="tr`Filters`">
    <ul class="chips" :aria-label="tr`Severity`">
      <li v-for="severity of SEVERITIES.toReversed()" :key="severity">
        <button
          type="button"
          class="chip"
          :class="severity"
          :aria-pressed="filters.severities.includes(severity)"
          @click="filters = { ...filters, severities: toggled(filters.severities, severity) }"
        >
          {{ labelIn(ALERT_SEVERITY_LABELS, severity) }}
        </button>
      </li>
    </ul>
    <ul class="chips" :aria-label="tr.context('events')`Type`">
      <li v-for="group of KIND_GROUP_NAMES" :key="group">
        <button type="button" class="chip" :aria-pressed="hasGroup(group)" @click="toggleGroup(group)">
          {{ labelIn(EVENT_GROUP_LABELS, group) }}
        </button>
      </li>
    </ul>
    <ul v-if="members.length > 0 && members.length <= 12" class="chips" :aria-label="tr.context('events')`Member`">
      <li v-for="member of members" :key="member.id">
        <button
          type="button"
          class="chip"
          :aria-pressed="filters.nodeIds.includes(member.id)"
          @click="filters = { ...filters, nodeIds: toggled(filters.nodeIds, member.id) }"
        >
          {{ member.name }}
        </button>
      </li>
    </ul>
    <Button v-if="isFiltering(filters)" size="s" variant="quiet" @press="filters = NO_FILTERS"
      ><template #icon><X :size="13" aria-hidden="true" /></template>{{ tr`Clear filters` }}</Button
    >
  </div>
</template>

<style scoped>
.filters {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-4);
}
.chips {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1);
}
.chip {
  height: var(--control-s);
  padding: 0 9px;
  font-size: var(--text-s);
  color: var(--text-2);
  background: var(--surface-2);
  border: 1px solid var(--line-control);
  border-radius: var(--radius-round);
}
.chip:hover {
  background: var(--surface-hover);
}
.chip[aria-pressed='true'] {
  color: var(--on-accent);
  background: var(--accent);
  border-color: var(--accent);
}
.chip[aria-pressed='true']::before {
  content: '✓ ';
}
/* In a short window the list has priority: the filters stay in one row. */
@media (max-height: 520px) {
  .filters {
    flex-wrap: nowrap;
    overflow-x: auto;
    padding: 3px;
    margin: -3px;
  }
  .filters > * {
    flex: none;
  }
  .chips {
    flex-wrap: nowrap;
  }
}
</style>
