<script setup lang="ts">
/** Summary of a cluster, with its first sentence in bold. Each part is a separate element, for narrow layouts. */
import { computed } from 'vue'
import type { LocalizedMessage } from '#core/observe'
import { useMessageFormatter } from '../../composables/message/useMessageFormatter'
import { tr } from '../../ui/i18n'

const props = defineProps<{ sentence: LocalizedMessage | undefined }>()
const formatMessage = useMessageFormatter()
const parts = computed(() => {
  if (props.sentence === undefined) return ['', '', tr`Waiting for the first response from the cluster’s members.`]
  const whole = formatMessage(props.sentence)
  const first = /^.*?(\.(?= |$)|。)/.exec(whole)?.[0] ?? ''
  const two =
    props.sentence.rest === undefined
      ? first
      : formatMessage({ ...props.sentence, rest: props.sentence.rest.slice(0, 1) })
  return [first, two.slice(first.length), whole.slice(two.length)]
})
</script>

<template>
  <span
    ><strong>{{ parts[0] }}</strong><span class="second">{{ parts[1] }}</span
    ><span class="third">{{ parts[2] }}</span></span
  >
</template>

<style scoped>
strong {
  font-weight: var(--weight-strong);
}
</style>
