<script setup lang="ts">
/** Forecasts, soonest first. Each opens its chart. Hidden if there are none. */
import { computed, defineAsyncComponent, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { OutlookItem } from '../../../../contract/outlook'
import { useClusters, useMessageFormatter } from '../../composables'
import { Button, Panel } from '../../ui'
import { dateFormat } from '../../ui/intl'

const props = defineProps<{ items: readonly OutlookItem[]; namesClusters?: boolean }>()
const OutlookChart = defineAsyncComponent(() => import('./OutlookChart.vue'))
const LISTED_MAX = 5
const WHEN = { dateStyle: 'medium', timeStyle: 'short', hourCycle: 'h23' } as const
const { t, locale } = useI18n()
const clusters = useClusters()
const formatMessage = useMessageFormatter()
const [openId, showsAll] = [ref<string | null>(null), ref(false)]
const lines = computed(() =>
  props.items
    .slice(0, showsAll.value ? undefined : LISTED_MAX)
    .map((item) => ({
      item,
      id: `${item.clusterId}/${item.key}`,
      text: formatMessage(item.sentence),
      when: item.forecast.kind === 'expected' ? dateFormat(locale.value, WHEN).format(item.forecast.atMs) : '',
    })),
)
</script>

<template>
  <Panel v-if="items.length > 0" class="outlook" :heading="t('outlook.title')" flush>
    <template v-if="items.length > LISTED_MAX" #tools>
      <Button @press="showsAll = !showsAll">{{
        t(showsAll ? 'outlook.fewer' : 'outlook.all', { n: items.length })
      }}</Button>
    </template>
    <ul>
      <li v-for="{ item, id, text, when } in lines" :key="id">
        <component
          :is="item.trend ? 'button' : 'div'"
          class="line"
          :aria-expanded="item.trend ? openId === id : undefined"
          @click="openId = openId === id ? null : id"
        >
          <b v-if="namesClusters">{{ clusters.nameOf(item.clusterId) }}</b>
          <span :title="item.trend ? t('outlook.interval') : undefined">{{ text }}</span>
          <time class="faint tabular">{{ when }}</time>
        </component>
        <OutlookChart v-if="item.trend && openId === id" :item="item" :trend="item.trend" :label="text" />
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
.outlook {
  flex: none;
}
ul {
  max-height: 45vh;
  overflow-y: auto;
}
.line {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
  width: 100%;
  padding: 5px var(--space-3);
  border: 0;
  background: none;
  color: inherit;
  font: inherit;
  text-align: start;
  outline-offset: -2px;
}
button.line {
  cursor: pointer;
}
button.line:hover {
  background: var(--surface-hover);
}
b {
  font-weight: var(--weight-medium);
}
span {
  flex: 1;
  overflow-wrap: anywhere;
}
</style>
