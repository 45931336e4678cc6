<script setup lang="ts">
/** A member of the diagram. A compact card has its mode and lag in place of its values. */
import { Crown, Database } from 'lucide-vue-next'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { tr } from '../../ui/i18n'
import type { Card } from './useCards'

defineProps<{ card: Card; isCompact: boolean }>()
</script>

<template>
  <button
    type="button"
    class="member"
    :class="[card.condition, { compact: isCompact, old: card.isOld, leads: card.leads }]"
    :data-node="card.id"
  >
    <span class="top">
      <span v-if="!isCompact" class="icon"
        ><component :is="card.leads ? Crown : Database" :size="14" aria-hidden="true"
      /></span>
      <b class="cut" :title="card.name">{{ card.name }}</b> <span class="role">{{ card.role }}</span>
    </span>
    <span class="rows">
      <span class="wide">
        <ConditionMark bare :condition="card.condition" aria-hidden="true" />
        <span class="word" :title="card.state">{{ card.state }}</span>
        <small v-if="!isCompact && !card.isStateLong" class="epoch cut" :title="card.epoch">{{ card.epoch }}</small>
      </span>
      <small v-if="isCompact && !card.isStateLong && (card.mode || card.lag)" class="wide">{{
        [card.mode, card.lag && tr`lag ${card.lag}`].filter(Boolean).join(' · ')
      }}</small>
      <template
        v-for="{ label, value, isCode } of card.rows.slice(0, isCompact ? Number(!card.isStateLong) : undefined)"
        v-else
        :key="label"
      >
        <small>{{ label }}</small> <span class="cut" :class="{ mono: isCode }" :title="value">{{ value }}</span>
      </template>
    </span>
  </button>
</template>

<style scoped>
.member {
  display: flex;
  flex-direction: column;
  align-items: stretch;
  padding: 0;
  overflow: hidden;
  contain: strict;
  border: 1px solid var(--tone, var(--line-strong));
  border-radius: var(--radius-l);
  background: var(--surface-2);
  text-align: start;
  white-space: nowrap;
  cursor: pointer;
}
.member:hover {
  border-color: var(--accent);
}
.member[aria-pressed='true'] {
  border-color: var(--accent);
  box-shadow: 0 0 0 2px var(--accent);
}
.degraded {
  --tone: var(--state-risk);
  --soft: var(--state-risk-soft);
}
.down {
  --tone: var(--state-lost);
  --soft: var(--state-lost-soft);
}
.unknown.member,
.stopped {
  border-style: dashed;
}
.top {
  display: flex;
  flex: none;
  align-items: center;
  gap: 7px;
  height: 36px;
  padding: 0 10px;
  border-bottom: 1px solid var(--line);
  background: var(--soft);
}
.icon {
  padding: 4px;
  border-radius: var(--radius-m);
  background: var(--surface-pressed);
  color: var(--text-2);
}
.leads .icon {
  background: var(--accent);
  color: var(--on-accent);
}
b {
  font-weight: var(--weight-strong);
}
.role {
  color: var(--text-2);
  font-size: var(--text-s);
}
.leads .role {
  color: var(--accent);
  font-weight: var(--weight-medium);
}
.rows {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  align-items: baseline;
  gap: 0 10px;
  padding: 6px 10px;
  font-size: var(--text-s);
  line-height: 21px;
}
.wide {
  display: flex;
  grid-column: 1 / -1;
  align-items: center;
  gap: 6px;
}
.word {
  display: -webkit-box;
  overflow: hidden;
  white-space: normal;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
  color: var(--tone);
  font-weight: var(--weight-medium);
}
.epoch {
  flex: 1;
  text-align: end;
}
.cut {
  overflow: hidden;
  text-overflow: ellipsis;
}
.old .rows {
  color: var(--text-3);
}
.compact .top {
  height: 26px;
}
.compact .rows {
  padding-block: 2px;
  line-height: 18px;
}
</style>
