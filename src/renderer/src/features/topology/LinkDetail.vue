<script setup lang="ts">
/** One link in both directions, as measured by each end, with buttons to cut and restore it. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isUnknown, knownOr } from '#core/observation'
import type { TopologyLink } from '#core/observe/types'
import { useFormat } from '../../composables'
import { Button } from '../../ui'
import { kindText, ratesOf, rttText } from '../../composables/drawing/drawing'

const props = defineProps<{
  from: string
  to: string
  links: readonly TopologyLink[]
  nameOf: (id: string) => string
  canAct: boolean
  cut: ReadonlySet<string>
  busy: boolean
}>()
const emit = defineEmits<{ cut: [from: string, to: string, bothWays: boolean]; restore: [from: string, to: string] }>()
const { t, locale } = useI18n()
const format = useFormat()
const directions = computed(() =>
  [
    [props.from, props.to],
    [props.to, props.from],
  ].map(([from = '', to = '']) => ({
    from,
    to,
    link: props.links.find((link) => link.from === from && link.to === to),
  })),
)
</script>

<template>
  <div class="detail">
    <section v-for="{ from: a, to: b, link } of directions" :key="a">
      <h3>{{ nameOf(a) }} → {{ nameOf(b) }}</h3>
      <p v-if="!link" class="faint">{{ t('topology.linkUnseen') }}</p>
      <dl v-else>
        <dt>{{ t('topology.columns.state') }}</dt>
        <dd :class="link.state">{{ t(`drawing.linkState.${link.state}`) }}</dd>
        <dt>{{ t('topology.columns.rtt') }}</dt>
        <dd>{{ rttText(link.rttMs, locale) ?? '–' }}</dd>
        <dt>{{ t('topology.columns.bytes') }}</dt>
        <dd>{{ isUnknown(link.bytesPerSecond) ? '–' : `${format.bytes(link.bytesPerSecond)}/s` }}</dd>
        <template v-if="link.keyExchange !== undefined">
          <dt>{{ t('topology.keyExchange.label') }}</dt>
          <dd>{{ knownOr(link.keyExchange, t('topology.keyExchange.unknown')) ?? t('topology.keyExchange.local') }}</dd>
        </template>
        <template v-for="rate of ratesOf(link)" :key="rate.kind"
          ><dt>{{ kindText(rate.kind, t) }}</dt>
          <dd>{{ format.number(rate.perSecond, rate.perSecond < 10 ? 1 : 0) }}/s</dd></template
        >
      </dl>
      <div v-if="canAct" class="actions">
        <Button v-if="cut.has(`${a}>${b}`)" size="s" :busy="busy" @press="emit('restore', a, b)">{{
          t('sandbox.actions.restore')
        }}</Button>
        <Button v-else size="s" variant="danger" :busy="busy" @press="emit('cut', a, b, false)">{{
          t('sandbox.actions.cutOne')
        }}</Button>
      </div>
    </section>
    <Button
      v-if="canAct && !cut.has(`${from}>${to}`) && !cut.has(`${to}>${from}`)"
      variant="danger"
      :busy="busy"
      @press="emit('cut', from, to, true)"
      >{{ t('sandbox.actions.cutBoth') }}</Button
    >
  </div>
</template>

<style scoped>
.detail {
  display: flex;
  flex-direction: column;
  align-items: flex-start;
  gap: var(--space-4);
}
section {
  width: 100%;
}
h3 {
  margin-bottom: var(--space-1);
}
dl {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 3px var(--space-3);
}
dt {
  color: var(--text-3);
  font-size: var(--text-s);
}
dd {
  text-align: right;
}
dd.down {
  color: var(--state-lost);
}
.actions {
  margin-top: var(--space-2);
}
</style>
