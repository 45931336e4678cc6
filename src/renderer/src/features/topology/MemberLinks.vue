<script setup lang="ts">
/** Links to the views of Health, narrowed to one member. */
import { computed } from 'vue'
import { PAGE_VIEW_LABELS } from '../../composables/labels/navigation'
import { useMemberViews } from '../../composables/navigation/member-views'
import { labelIn, tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; nodeId: string }>()
const viewsOf = useMemberViews()
const views = computed(() => ['health', ...viewsOf(props.clusterId), 'metrics'] as const)
</script>

<template>
  <nav class="q-row" :aria-label="tr`Health of this member`">
    <RouterLink v-for="name of views" :key="name" :to="{ name, params: { clusterId }, query: { member: nodeId } }">{{
      name === 'health' ? tr`Activity` : labelIn(PAGE_VIEW_LABELS, name)
    }}</RouterLink>
  </nav>
</template>
