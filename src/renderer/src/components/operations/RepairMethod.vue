<script setup lang="ts">
/** In the dialog of a repair: the verb that Repair chose, and the way to the others. */
import { computed } from 'vue'
import type { OfferedVerb } from '#contract/plans'
import { useOperations } from '../../composables'
import type { OperationRequest } from '../../composables/operations/operations'
import { isRepairVerb, REPAIR_VERBS } from '../../composables/operations/useRepair'
import { Button } from '../../ui'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ request: OperationRequest; verbs: readonly OfferedVerb[]; member: string | undefined }>()
const operations = useOperations()
const others = computed(() =>
  REPAIR_VERBS.flatMap((wanted) => props.verbs.filter(({ id }) => id === wanted && id !== props.request.verb)),
)
</script>

<template>
  <p v-if="isRepairVerb(request.verb) && others.length > 0" class="q-row faint">
    {{ tr`Other ways to repair:` }}
    <Button
      v-for="{ id, title, description } of others"
      :key="id"
      size="s"
      :title="translate(description)"
      @press="operations.plan(request.clusterId, id, member ? { member } : {})"
      >{{ translate(title) }}…</Button
    >
  </p>
</template>
