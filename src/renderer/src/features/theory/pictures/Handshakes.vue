<script setup lang="ts">
/** Makes the console perform real TLS handshakes with itself, and shows their size and duration. */
import { computed, shallowRef } from 'vue'
import type { Handshake } from '#contract/system'
import { useConsole } from '#renderer/composables'
import { Button } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import Bars from './Bars.vue'

const client = useConsole()
const handshakes = shallowRef<readonly Handshake[]>([])
const failure = shallowRef<string | null>(null)
const bars = computed(() =>
  handshakes.value.flatMap((each) => {
    if (each.state !== 'done') return []
    const bytes = each.client.bytes + each.server.bytes
    return [{ name: each.group, value: bytes, text: tr`${formatFigure(bytes)} bytes, ${each.tookMs.toFixed(1)} ms` }]
  }),
)
function describeHandshake(each: Handshake): string {
  if (each.state === 'failed') return tr`The handshake with ${each.group} failed: ${each.message}`
  if (each.state === 'unsupported') return tr`The console’s runtime does not support ${each.group}.`
  const [client, server] = [formatFigure(each.client.keyShareBytes), formatFigure(each.server.keyShareBytes)]
  return tr`Key shares of ${each.group}: ${client} and ${server} bytes.`
}

async function measure(): Promise<void> {
  const measured = await client.call('system.handshakes', {})
  handshakes.value = measured.ok ? measured.value : []
  failure.value = measured.ok ? null : measured.error.message
}
void measure()
</script>

<template>
  <Bars :bars="bars" :most="Math.max(1, ...bars.map(({ value }) => value))" />
  <small v-for="each of handshakes" :key="each.group">{{ describeHandshake(each) }}</small>
  <small v-if="failure !== null">{{ tr`The run failed: ${failure}` }}</small>
  <small v-else-if="handshakes.length === 0">{{ tr`Running…` }}</small>
  <div><Button size="s" @press="measure">{{ tr`Connect again` }}</Button></div>
</template>
