<script setup lang="ts">
/** A cluster's open findings, with the worst of them. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { useTranslation } from '../../composables'
import { useReadinessSummaries } from '../../composables/readiness/summaries'

const props = defineProps<{ clusterId: string }>()
const [{ t }, translate, summaries] = [useI18n(), useTranslation(), useReadinessSummaries()]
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
          ? t('readiness.open', summary.count)
          : t(summary.isUnread ? 'readiness.unchecked' : 'readiness.ready')
      }}
      <small v-if="worst" data-leaves="first">{{ worst }}</small>
    </RouterLink>
    <span v-else class="faint" :title="t('readiness.unchecked')">–</span>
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
