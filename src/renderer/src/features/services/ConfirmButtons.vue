<script setup lang="ts">
/** A button for each member that claims to be the primary against the answer. It opens the plan. */
import { computed } from 'vue'
import type { Answer } from '#core/observe'
import { useAccess, useOperations, useTime } from '../../composables'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; answer: Answer }>()
const [access, operations, time] = [useAccess(), useOperations(), useTime()]
const rivals = computed(() =>
  time.isLive && access.can('operate', props.clusterId) ? props.answer.excluded.filter(({ isRival }) => isRival) : [],
)
</script>

<template>
  <Button
    v-for="{ id, name } of rivals"
    :key="id"
    size="s"
    variant="danger"
    @press="operations.plan(clusterId, 'confirm-primary', { member: id })"
  >
    {{ tr`Confirm ${name} as primary…` }}
  </Button>
</template>
