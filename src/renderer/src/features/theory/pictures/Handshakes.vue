<script setup lang="ts">
/** Makes the console perform real TLS handshakes with itself, and shows their size and duration. */
import { computed, shallowRef } from 'vue'
import type { Handshake } from '#contract/system'
import { useConsole } from '#renderer/composables'
import { Button } from '#renderer/ui'
import { useTheoryMessages } from '../useTheoryMessages'
import Bars from './Bars.vue'

const { localize } = useTheoryMessages()
const client = useConsole()
const handshakes = shallowRef<readonly Handshake[]>([])
const failure = shallowRef<string | null>(null)
const bars = computed(() =>
  handshakes.value.flatMap((each) => {
    if (each.state !== 'done') return []
    const bytes = each.client.bytes + each.server.bytes
    return [
      {
        name: each.group,
        value: bytes,
        text: localize('pictures.handshakes.cost', { bytes, ms: each.tookMs.toFixed(1) }),
      },
    ]
  }),
)
const describeHandshake = (each: Handshake): string =>
  localize(`pictures.handshakes.${each.state}`, {
    group: each.group,
    ...(each.state === 'done' && { client: each.client.keyShareBytes, server: each.server.keyShareBytes }),
    ...(each.state === 'failed' && { message: each.message }),
  })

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
  <small v-if="failure !== null">{{ localize('broke', { message: failure }) }}</small>
  <small v-else-if="handshakes.length === 0">{{ localize('working') }}</small>
  <div><Button size="s" @press="measure">{{ localize('pictures.handshakes.again') }}</Button></div>
</template>
