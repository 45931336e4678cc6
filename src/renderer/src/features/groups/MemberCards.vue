<script setup lang="ts">
/** One card per member: how many groups it leads, and whether any group depends on it. */
import { computed } from 'vue'
import { Lock } from 'lucide-vue-next'
import type { GroupTotals, TopologyNode } from '#core/observe'
import { useFormat } from '../../composables'
import { StateMark } from '../../ui'
import type { DisplayedKind } from '../../composables/groups/group-kind'
import { labelIn, tr } from '../../ui/i18n'
import { groupNounLabels } from './labels'

const props = defineProps<{
  nodes: readonly TopologyNode[]
  totals: GroupTotals
  kind: DisplayedKind
  hasIsr: boolean
  isUnsure: boolean
}>()
const format = useFormat()
const cards = computed(() =>
  props.nodes.map(({ id, name, role, reachability, stale, isUnobserved }) => {
    const tally = props.totals.members.find(({ nodeId }) => nodeId === id)
    const { groups = 0, leads = 0, neededBy = 0 } = tally ?? {}
    const state =
      stale || isUnobserved
        ? ('unknown' as const)
        : reachability === 'ok'
          ? ('quorate' as const)
          : ('no-quorum' as const)
    const needs = tally?.isNeededByQuorum
      ? tr`needed for quorum: do not restart`
      : neededBy === 1
        ? tr`${format.value.number(neededBy)} ${labelIn(groupNounLabels(neededBy), props.kind)} needs it: do not restart`
        : tr`${format.value.number(neededBy)} ${labelIn(groupNounLabels(neededBy), props.kind)} need it: do not restart`
    return {
      id,
      name,
      groups,
      leads,
      state,
      isNeeded: state === 'quorate' && neededBy > 0,
      advice:
        state !== 'quorate'
          ? tr`not responding`
          : neededBy > 0
            ? needs
            : props.hasIsr
              ? props.isUnsure
                ? tr`effect of a restart unknown`
                : tr`safe to restart`
              : leads > 0 && role !== 'watcher'
                ? tr`switch over first`
                : tr`safe to restart`,
    }
  }),
)
</script>

<template>
  <ul class="cards" tabindex="0" :aria-label="tr`Members`">
    <li v-for="card of cards" :key="card.id">
      <p class="head">
        <StateMark bare aria-hidden="true" :state="card.state" /><b>{{ card.name }}</b>
        <span class="advice" :class="{ needed: card.isNeeded }"
          ><Lock v-if="card.isNeeded" :size="12" aria-hidden="true" />{{ card.advice }}</span
        >
      </p>
      <p class="figures">
        <span>{{ tr`leads` }} <b>{{ format.number(card.leads) }}</b></span
        ><span>{{ tr`member of` }} <b>{{ format.number(card.groups) }}</b></span>
      </p>
    </li>
  </ul>
</template>

<style scoped>
.cards {
  display: grid;
  flex: none;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 260px), 1fr));
  gap: var(--space-2);
  grid-auto-rows: max-content;
  max-height: 150px;
  overflow-y: auto;
}
li {
  /* In a large cluster most cards are scrolled out of view, and need no layout. */
  content-visibility: auto;
  contain-intrinsic-height: auto 42px;
  padding: var(--space-2) var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.head {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 var(--space-2);
  overflow-wrap: anywhere;
}
b {
  color: var(--text-1);
}
.advice {
  display: inline-flex;
  align-items: center;
  gap: 4px;
  margin-left: auto;
  color: var(--text-3);
  font-size: var(--text-s);
}
.needed {
  color: var(--state-risk);
  font-weight: var(--weight-medium);
}
.figures {
  display: flex;
  gap: var(--space-3);
  margin-top: 2px;
  color: var(--text-2);
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
</style>
