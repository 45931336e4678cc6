<script setup lang="ts">
/** Edits a network partition: members are dragged into groups, or moved with the arrow keys. */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { Button } from '../../ui'
import {
  assignmentOf,
  quorumGroup,
  groupsOf,
  GROUPS_MAX,
  moved,
  partitionOf,
  singleGroupAssignment,
  type Assignment,
} from './model'
import type { PartitionFault } from '#contract/managed'
import { tr } from '../../ui/i18n'

const props = defineProps<{
  members: readonly { readonly id: string; readonly name: string; readonly voter: boolean; readonly answers: boolean }[]
  needed: number
  holders?: readonly string[] | undefined
  proposal: readonly (readonly string[])[] | null
  disabled: boolean
  busy: boolean
}>()
const emit = defineEmits<{ apply: [fault: PartitionFault] }>()
const root = useTemplateRef<HTMLElement>('root')
const assignment = ref<Assignment>(singleGroupAssignment(props.members.map((member) => member.id)))
watch(
  () => props.members.map((member) => member.id).join(),
  () => (assignment.value = singleGroupAssignment(props.members.map((member) => member.id))),
)
watch(
  () => props.proposal,
  (proposal) => {
    if (proposal) assignment.value = assignmentOf(proposal)
  },
)

/** Returns the ids of the reachable voters: a member that is down adds no vote to its group. */
const votes = (
  list: readonly { readonly id: string; readonly voter: boolean; readonly answers: boolean }[],
): readonly string[] => list.filter((member) => member.voter && member.answers).map((member) => member.id)
const columns = computed(() =>
  Math.min(GROUPS_MAX, props.members.length, Math.max(1, ...assignment.value.values()) + 1),
)
const lists = computed(() =>
  Array.from({ length: Math.max(2, columns.value) }, (_, group) =>
    props.members.filter((member) => assignment.value.get(member.id) === group),
  ),
)
const fault = computed(() => partitionOf(assignment.value))
const verdict = computed(() => {
  if (!fault.value) return tr`All members can reach each other.`
  // If every write must reach all `holders`, a group stays writable with all of them, or with one of them and enough
  // votes to exclude the others.
  const { holders = [], needed } = props
  const groups = lists.value
    .map(votes)
    .map((ids) => (holders.length === 0 || holders.some((id) => ids.includes(id)) ? ids : []))
  if (groups.filter(({ length }) => length >= needed).length > 1)
    return tr`Several groups will keep accepting writes, which may cause conflicts.`
  const deciding =
    quorumGroup(groups, needed) ??
    quorumGroup(
      groups.map((ids) => ids.filter((id) => holders.includes(id))),
      Math.max(1, holders.length),
    )
  return deciding === null
    ? tr`No group has a quorum: writes will stop.`
    : tr`Group ${deciding + 1} has a quorum and stays available.`
})
const over = ref<number | null>(null)

function onDrag(event: DragEvent, id: string): void {
  event.dataTransfer?.setData('text/plain', id)
}
function onDrop(event: DragEvent, group: number): void {
  over.value = null
  const id = event.dataTransfer?.getData('text/plain')
  if (id && assignment.value.has(id)) assignment.value = moved(assignment.value, id, group)
}
async function onKey(event: KeyboardEvent, id: string): Promise<void> {
  const now = assignment.value.get(id) ?? 0
  const digit = Number(event.key)
  const next =
    event.key === 'ArrowRight'
      ? now + 1
      : event.key === 'ArrowLeft'
        ? now - 1
        : digit >= 1 && digit <= GROUPS_MAX
          ? digit - 1
          : null
  if (next === null || props.disabled) return
  event.preventDefault()
  event.stopPropagation()
  assignment.value = moved(assignment.value, id, Math.min(next, props.members.length - 1))
  await nextTick()
  root.value?.querySelector<HTMLElement>(`[data-member="${CSS.escape(id)}"]`)?.focus()
}
</script>

<template>
  <div ref="root" class="editor">
    <p class="faint">
      {{
        tr`Drag members into groups, or move them with the left and right arrow keys. Groups cannot reach each other.`
      }}
    </p>
    <div class="groups">
      <div
        v-for="(list, group) of lists"
        :key="group"
        class="group"
        :class="{ over: over === group }"
        role="group"
        :aria-label="tr.context('lab')`Group ${group + 1}`"
        @dragover.prevent="over = group"
        @dragleave="over = null"
        @drop.prevent="onDrop($event, group)"
      >
        <h3>{{ tr.context('lab')`Group ${group + 1}` }}</h3>
        <button
          v-for="member of list"
          :key="member.id"
          type="button"
          class="member"
          :data-member="member.id"
          :draggable="!disabled"
          :disabled="disabled"
          :aria-label="tr`${member.name}, in group ${group + 1}. Use the left and right arrow keys to move it.`"
          @dragstart="onDrag($event, member.id)"
          @keydown="onKey($event, member.id)"
        >
          {{ member.name }}
        </button>
      </div>
    </div>
    <p class="verdict" role="status">{{ verdict }}</p>
    <div class="foot">
      <Button
        size="s"
        variant="danger"
        :disabled="disabled || !fault"
        :busy="busy"
        @press="fault && emit('apply', fault)"
        >{{ tr`Partition` }}</Button
      >
      <Button
        size="s"
        variant="quiet"
        :disabled="groupsOf(assignment).length < 2"
        @press="assignment = singleGroupAssignment(members.map((member) => member.id))"
        >{{ tr`Merge all groups` }}</Button
      >
    </div>
  </div>
</template>

<style scoped>
.editor {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
}
.groups {
  display: flex;
  gap: var(--space-2);
  overflow-x: auto;
}
.group {
  display: flex;
  flex-wrap: wrap;
  align-content: start;
  gap: var(--space-1);
  flex: 1;
  min-width: 88px;
  min-height: 84px;
  padding: var(--space-1) 6px;
  border: 1px dashed var(--line-strong);
  border-radius: var(--radius-m);
}
.group.over {
  background: var(--surface-selected);
  border-color: var(--accent);
}
h3 {
  width: 100%;
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  color: var(--text-3);
}
.member {
  height: var(--control-s);
  background: var(--surface-2);
  border: 1px solid var(--line-control);
  border-radius: var(--radius-s);
  cursor: grab;
}
.member:hover {
  background: var(--surface-hover);
}
.verdict {
  font-size: var(--text-s);
  color: var(--text-2);
}
.foot {
  display: flex;
  gap: var(--space-2);
}
</style>
