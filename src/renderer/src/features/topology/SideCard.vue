<script setup lang="ts">
/** Stands beside the members: an entry point, a route, the store or the watchers. The slot is its first line. */
import type { Field } from '#contract/state-fields'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import type { Card } from './useCards'

defineProps<{ heading: string; members?: readonly Card[]; fields?: readonly Omit<Field, 'id'>[] }>()
defineEmits<{ select: [nodeId: string] }>()
</script>

<template>
  <div role="group" :aria-label="heading">
    <h2>{{ heading }}</h2>
    <div class="box">
      <p v-if="$slots['default']" class="line first"><slot /></p>
      <div v-if="$slots['details']"><slot name="details" /></div>
      <ul v-if="members?.length">
        <li v-for="{ id, name, condition, state, role, isWatcher, leads } of members" :key="id">
          <button type="button" class="line" @click="$emit('select', id)">
            <ConditionMark :condition="condition">{{ name }}</ConditionMark>
            <small :class="{ leads }">{{ condition !== 'healthy' ? state : isWatcher ? '' : role }}</small>
          </button>
        </li>
      </ul>
      <dl v-if="fields?.length">
        <div v-for="{ label, value, trouble } of fields" :key="label" class="line">
          <dt class="faint">{{ label }}</dt>
          <dd>{{ value }} <b>{{ trouble }}</b></dd>
        </div>
      </dl>
    </div>
  </div>
</template>

<style scoped>
h2 {
  margin-bottom: var(--space-1);
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.box {
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  font-size: var(--text-s);
}
.box > * {
  padding: 6px 10px;
}
.box > * + * {
  border-top: 1px solid var(--line);
}
.line {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: space-between;
  gap: 0 var(--space-2);
  width: 100%;
  min-height: var(--control-s);
}
.first {
  min-height: 36px;
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
}
button {
  padding: 0;
  border: 0;
  background: none;
  cursor: pointer;
}
button:hover {
  background: var(--surface-hover);
}
.leads {
  color: var(--accent);
}
b {
  color: var(--state-risk);
  font-weight: var(--weight-medium);
}
</style>
