<script setup lang="ts">
/** The caption of the moment that a tour has reached, above the time bar. */
import { computed, onMounted, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { X } from 'lucide-vue-next'
import { actionSubject, incidentFields } from '#contract/judgement-fields'
import { useAccess, useClusters, useMessageFormatter, useTime, useTranslation } from '../../composables'
import type { Caption } from '../../composables/tour/captions'
import { useTour, type Tour } from '../../composables/tour/tour'
import { Button, IconButton } from '../../ui'

const props = defineProps<{ tour: Tour; caption: Caption }>()
const [{ t }, formatMessage, translate] = [useI18n(), useMessageFormatter(), useTranslation()]
const [router, access, clusters, time, store] = [useRouter(), useAccess(), useClusters(), useTime(), useTour()]
const place = computed(() => props.tour.captions.indexOf(props.caption) + 1)
const next = computed(() => props.tour.captions[place.value])
const facts = computed(() => {
  const { judgement, recording } = props.tour
  const [action] = judgement.actions
  const fields = incidentFields(judgement, recording.toMs)
  return {
    ...Object.fromEntries(fields.map(({ id, value }) => [id, formatMessage(value)])),
    cluster: clusters.byId(recording.clusterId)?.name,
    member: judgement.lostWrites?.member?.name,
    action: action && [translate(action.title), actionSubject(action)].filter(Boolean).join(' '),
  }
})

// The button that began the tour went with its page.
const region = useTemplateRef<HTMLElement>('region')
onMounted(() => region.value?.focus())

function dismiss(): void {
  // The focused button is about to be removed.
  document.querySelector('main')?.focus()
  store.dismiss()
}
</script>

<template>
  <section ref="region" class="captions" tabindex="-1" :aria-label="t('tour.label')">
    <small class="tabular">{{ t('tour.place', { n: place, all: tour.captions.length }) }}</small>
    <p aria-live="polite" aria-atomic="true">
      <strong>{{ t(`tour.${caption.kind}.title`, facts) }}</strong>
      {{ t(`tour.${caption.kind}.text`, facts) }}
    </p>
    <Button v-if="!next && access.canAll('admin')" variant="primary" @press="router.push('/attach')">{{
      t('shell.rail.attach')
    }}</Button>
    <Button @press="next ? time.goTo(next.atMs) : store.play(tour.name)">{{
      t(next ? 'tour.next' : 'tour.again')
    }}</Button>
    <IconButton :label="t('tour.dismiss')" @press="dismiss"><X :size="16" aria-hidden="true" /></IconButton>
  </section>
</template>

<style scoped>
.captions {
  grid-area: captions;
  display: flex;
  align-items: center;
  gap: var(--space-3);
  padding: var(--space-2) var(--space-4);
  border-top: 2px solid var(--accent);
  background: var(--surface-selected);
  color: var(--text-2);
  outline-offset: -2px;
}
.captions > * {
  flex: none;
}
.captions > p {
  flex: 1;
  min-width: 0;
}
strong {
  display: block;
  color: var(--text-1);
  font-size: var(--figure-m);
  line-height: 1.35;
}
</style>
