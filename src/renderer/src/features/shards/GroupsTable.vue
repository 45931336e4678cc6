<script setup lang="ts">
/** One row per group and one column per member, with each group's slot count against the load bound. */
import { computed } from 'vue'
import { EllipsisVertical } from 'lucide-vue-next'
import { isUnknown } from '#core/observation'
import {
  isGroupUnavailable,
  type ShardGroupStatus,
  type ShardGroup,
  type ShardsDerivation,
  type TopologyNode,
} from '#core/observe'
import { useFormat } from '../../composables'
import MemberMark from '../../components/groups/MemberMark.vue'
import { DropdownMenu, FormattedNumber } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { groupStateLabels } from './labels'
import { loadOf } from './model'

const props = defineProps<{ shards: ShardsDerivation; nodes: readonly TopologyNode[]; disabled: boolean }>()
const highlightedGroup = defineModel<number | null>('lit', { required: true })
defineEmits<{ choose: [what: string, group: number] }>()
const format = useFormat()
/** The configuration group is the last row, and has no slots. */
const rows = computed((): { standing: ShardGroupStatus; group: (ShardGroup & ReturnType<typeof loadOf>) | null }[] => [
  ...props.shards.groups.map((group) => ({
    standing: group,
    group: { ...group, ...loadOf(group, props.shards.moves) },
  })),
  { standing: props.shards.configuration, group: null },
])
const scale = computed(
  () =>
    1.04 *
    Math.max(
      props.shards.bound,
      ...rows.value.map(({ group }) => (group === null ? 0 : group.slotCount + group.comes)),
    ),
)
const share = (slots: number): string => `${(100 * slots) / scale.value}%`
const entries = computed(() => [
  { id: 'move', text: tr`Move slots here…`, disabled: props.disabled || props.shards.groups.length < 2 },
  { id: 'remove', text: tr`Remove…`, disabled: props.disabled || props.shards.groups.length < 2, danger: true },
  { id: 'consensus', text: tr`Show its consensus`, separatorBefore: true },
])

function stateOf({ state, leaderId, margin }: ShardGroupStatus, isLeaving = false): string {
  return state === 'empty' && isLeaving
    ? tr`being removed`
    : labelIn(
        groupStateLabels({
          name: leaderId ?? '',
          answering: margin?.answering ?? '',
          voters: margin?.voters ?? '',
          count: margin?.answering ?? 1,
        }),
        state,
      )
}
function canLoseOf({ state, margin }: ShardGroupStatus): string | null {
  const canLose = margin?.canLose ?? null
  if (margin === null || canLose === null || state === 'starting' || state === 'leaderless') return null
  return state === 'lost' ? tr`${margin.needed - margin.answering} short` : canLose === 0 ? tr`none` : String(canLose)
}
</script>

<template>
  <div class="scroll">
    <table>
      <thead>
        <tr>
          <th scope="col" colspan="2">{{ tr`Group` }}</th>
          <th
            v-for="{ id, name, reachability } of nodes"
            :key="id"
            scope="col"
            class="member"
            :class="{ lost: reachability !== 'ok' }"
          >
            {{ name }}
          </th>
          <th scope="col" class="end">{{ tr`Tolerates` }}</th>
          <th scope="col" class="end">{{ tr`Slots` }}</th>
          <th scope="col" class="end load">{{ tr.context('shards')`at most ${format.number(shards.bound)}` }}</th>
          <th scope="col" class="end keys">{{ tr.context('shards')`Keys` }}</th>
          <th scope="col" class="end size">{{ tr`Size` }}</th>
          <th scope="col" class="end">{{ tr`Writes /s` }}</th>
          <td />
        </tr>
      </thead>
      <tbody @pointerleave="highlightedGroup = null">
        <tr
          v-for="{ standing, group } of rows"
          :key="group?.id ?? 0"
          :class="{ stopped: isGroupUnavailable(standing), lit: group?.id === highlightedGroup }"
          @pointerenter="highlightedGroup = group?.id ?? null"
          @focusin="highlightedGroup = group?.id ?? null"
          @focusout="highlightedGroup = null"
        >
          <th scope="row">{{ group?.id ?? tr`Config` }}</th>
          <td>{{ stateOf(standing, group?.isLeaving) }}</td>
          <td v-for="{ id } of nodes" :key="id" class="member">
            <template v-for="member of standing.members.filter(({ nodeId }) => nodeId === id)" :key="member.nodeId">
              <i
                v-if="standing.state === 'empty' || member.role === 'learner'"
                class="coming"
                role="img"
                :title="group ? tr`joining` : tr`learner, non-voting`"
                :aria-label="group ? tr`joining` : tr`learner, non-voting`"
              />
              <MemberMark v-else :member="member" />
            </template>
          </td>
          <td class="end" :class="{ lost: standing.state === 'lost', risk: standing.margin?.canLose === 0 }">
            <FormattedNumber :value="canLoseOf(standing)" />
          </td>
          <template v-if="group">
            <td class="end" :title="group.slots">{{ format.number(group.slotCount) }}</td>
            <td class="load">
              <div class="bars" aria-hidden="true">
                <template v-for="part of ['stays', 'leaves', 'comes'] as const" :key="part"
                  ><i v-if="group[part] > 0" :class="part" :style="{ width: share(group[part]) }"
                /></template>
                <b :style="{ left: share(shards.bound) }" />
              </div>
            </td>
            <td class="end keys"><FormattedNumber :value="group.keys" /></td>
            <td class="end size">
              <FormattedNumber :value="isUnknown(group.bytes) ? group.bytes : format.bytes(group.bytes)" />
            </td>
            <td class="end"><FormattedNumber :value="group.writesPerSecond" /></td>
            <td class="menu">
              <DropdownMenu :entries="entries" @choose="$emit('choose', $event, group.id)">
                <template #trigger
                  ><button type="button" :aria-label="tr`Actions for group ${group.id}`">
                    <EllipsisVertical :size="14" aria-hidden="true" /></button
                ></template>
              </DropdownMenu>
            </td>
          </template>
          <td v-else colspan="6" class="faint keeps">{{ tr`stores the slot table and locks` }}</td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.scroll {
  container-type: inline-size;
  overflow-x: auto;
}
table {
  width: 100%;
  white-space: nowrap;
}
th,
td {
  height: 32px;
  padding: 0 6px;
  text-align: left;
}
th:first-child {
  padding-left: var(--space-3);
}
tbody tr {
  border-top: 1px solid var(--line);
}
tbody th {
  width: 1%;
  font-weight: var(--weight-strong);
}
.lit {
  background: var(--surface-selected);
}
.stopped {
  background: var(--state-lost-soft);
}
.end {
  text-align: right;
}
.member {
  padding: 0 3px;
  text-align: center;
}
.lost {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.risk {
  color: var(--state-risk);
  font-weight: var(--weight-medium);
}
.coming {
  display: inline-block;
  width: 10px;
  height: 10px;
  border: 1.5px dashed var(--text-3);
  border-radius: 50%;
}
.load {
  width: 24%;
  min-width: 76px;
}
.bars {
  position: relative;
  display: flex;
  align-items: center;
  gap: 1px;
  height: 100%;
}
.bars i {
  height: 10px;
  border-radius: 2px;
}
.bars b {
  position: absolute;
  inset: 2px auto 2px 0;
  border-left: 2px solid var(--text-1);
}
.stays {
  background: var(--text-3);
}
.stopped .stays {
  background: repeating-linear-gradient(135deg, var(--state-lost) 0 3px, transparent 3px 4.5px);
}
.leaves,
.comes {
  border: 1px dashed var(--text-2);
}
.leaves {
  background: var(--line-strong);
}
.keeps {
  padding-left: var(--space-4);
}
.menu {
  width: 1%;
  padding: 0 var(--space-1);
}
.menu button {
  display: grid;
  place-items: center;
  width: var(--control-s);
  height: var(--control-s);
  padding: 0;
  border: 0;
  border-radius: var(--radius-m);
  background: none;
  color: var(--text-2);
}
.menu button:hover {
  background: var(--surface-pressed);
}
@container (max-width: 720px) {
  .size {
    display: none;
  }
}
@container (max-width: 620px) {
  .keys {
    display: none;
  }
}
@container (max-width: 520px) {
  .load {
    display: none;
  }
}
</style>
