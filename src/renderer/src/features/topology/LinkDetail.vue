<script setup lang="ts">
/** One link in both directions, as measured by each end, with buttons to cut and restore it. */
import { computed } from 'vue'
import { isUnknown, knownOr } from '#core/observation'
import type { TopologyLink } from '#core/observe/types'
import { useFormat } from '../../composables'
import { Button } from '../../ui'
import { kindText, ratesOf, rttText } from '../../composables/drawing/drawing'
import { LINK_STATE_LABELS } from '../../composables/labels/members'
import { labelIn, locale, tr } from '../../ui/i18n'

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
      <p v-if="!link" class="faint">{{ tr`This direction is not measured.` }}</p>
      <dl v-else>
        <dt>{{ tr`State` }}</dt>
        <dd :class="link.state">{{ labelIn(LINK_STATE_LABELS, link.state) }}</dd>
        <dt>{{ tr`RTT` }}</dt>
        <dd>{{ rttText(link.rttMs, locale) ?? '–' }}</dd>
        <dt>{{ tr`Traffic` }}</dt>
        <dd>{{ isUnknown(link.bytesPerSecond) ? '–' : `${format.bytes(link.bytesPerSecond)}/s` }}</dd>
        <template v-if="link.keyExchange !== undefined">
          <dt>{{ tr`Key exchange` }}</dt>
          <dd>{{ knownOr(link.keyExchange, tr`Unknown (not reported by the runtime)`) ?? tr`None (local socket)` }}</dd>
        </template>
        <template v-for="rate of ratesOf(link)" :key="rate.kind"
          ><dt>{{ kindText(rate.kind) }}</dt>
          <dd>{{ format.number(rate.perSecond, rate.perSecond < 10 ? 1 : 0) }}/s</dd></template
        >
      </dl>
      <div v-if="canAct" class="actions">
        <Button v-if="cut.has(`${a}>${b}`)" size="s" :busy="busy" @press="emit('restore', a, b)">{{
          tr`Restore the link`
        }}</Button>
        <Button v-else size="s" variant="danger" :busy="busy" @press="emit('cut', a, b, false)">{{
          tr`Cut this direction`
        }}</Button>
      </div>
    </section>
    <Button
      v-if="canAct && !cut.has(`${from}>${to}`) && !cut.has(`${to}>${from}`)"
      variant="danger"
      :busy="busy"
      @press="emit('cut', from, to, true)"
      >{{ tr`Cut both directions` }}</Button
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
