<script setup lang="ts">
/** Narrows the views of Health to one member. */
import { computed, watchEffect } from 'vue'
import { useMoments, useQueryValue } from '../../composables'
import { Select } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const [moments, member] = [useMoments(), useQueryValue('member')]
const members = computed(() => moments.membersOf(props.clusterId))
// People type a member's name, which is often not its id.
watchEffect(() => {
  if (members.value.some(({ nodeId }) => nodeId === member.value)) return
  const named = members.value.find(({ name }) => name !== '' && name === member.value)
  if (named) member.value = named.nodeId
})
const options = computed(() => {
  const known = [
    { value: '', text: tr`All members` },
    ...members.value.map(({ nodeId, name }) => ({ value: nodeId, text: name })),
  ]
  // A link may name a member that has left, whose history remains.
  const isKnown = known.some(({ value }) => value === member.value)
  return isKnown ? known : [...known, { value: member.value, text: member.value }]
})
</script>

<template>
  <Select v-model="member" size="s" :label="tr.context('activity')`Member`" :options="options" />
</template>
