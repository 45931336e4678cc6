<script setup lang="ts">
/** A button that opens the plan of recommended settings. It is omitted for a user who may not operate the cluster. */
import { computed } from 'vue'
import type { Assignment } from '#contract/plans'
import { useAccess, useOperations } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; settings: readonly Assignment[]; primary?: boolean }>()
const [access, operations] = [useAccess(), useOperations()]
const summary = computed(() => {
  const [first = '', ...others] = props.settings.map(({ name, value }) => `${name} = ${value || "''"}`)
  return others.length > 0 ? `${first} +${others.length}` : first
})
</script>

<template>
  <Button
    v-if="access.can('operate', clusterId)"
    size="s"
    :variant="primary ? 'primary' : 'default'"
    @press="operations.plan(clusterId, 'set', { settings: settings.map((each) => ({ ...each })) })"
    >{{ tr`Apply ${summary}…` }}</Button
  >
</template>
