<script setup lang="ts">
/** A button for each member that claims to be the primary against the answer. It opens the plan. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Answer } from '#core/observe'
import { useAccess, useOperations, useTime } from '../../composables'
import { Button } from '../../ui'

const props = defineProps<{ clusterId: string; answer: Answer }>()
const { t } = useI18n()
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
    {{ t('services.confirm', { name }) }}
  </Button>
</template>
