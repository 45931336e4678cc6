<script setup lang="ts">
/** A cluster's open findings, with the worst of them. */
import { computed } from 'vue'
import { RouterLink } from 'vue-router'
import { useReadinessSummaries } from '../../composables/readiness/summaries'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const summaries = useReadinessSummaries()
const summary = computed(() => summaries.of(props.clusterId))
const worst = computed(() => (summary.value?.worst ? translate(summary.value.worst.title) : undefined))
</script>

<template>
  <td>
    <RouterLink
      v-if="summary"
      :to="{ name: 'readiness', params: { clusterId } }"
      :class="summary.worst?.severity"
      :title="worst"
      tabindex="-1"
      @click.stop
    >
      {{
        summary.count > 0
          ? summary.count === 1
            ? tr`1 finding`
            : tr`${summary.count} findings`
          : summary.isUnread
            ? tr`Not checked`
            : tr`Ready`
      }}
      <small v-if="worst" data-leaves="first">{{ worst }}</small>
    </RouterLink>
    <span v-else class="faint" :title="tr`Not checked`">–</span>
  </td>
</template>

<style scoped>
a {
  color: inherit;
  text-decoration: none;
}
.critical {
  color: var(--state-lost);
}
.warning {
  color: var(--state-risk);
}
small {
  display: block;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
</style>
