<script setup lang="ts">
/** Catches a page's error so that the window stays usable; shows the error and recovery actions. */
import { onErrorCaptured, ref, shallowRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { Bug } from 'lucide-vue-next'
import { withoutTime } from '../../composables/time/address'
import { Button, CopyButton } from '../../ui'
import { tr } from '../../ui/i18n'
import { isRenderError, errorText } from '../errors'

const route = useRoute()
const router = useRouter()
const failure = shallowRef<unknown>(null)
const attempt = ref(0)
onErrorCaptured((error, _instance, info) => {
  if (!isRenderError(info)) return true
  console.error(error)
  failure.value = error
  return false
})
function retry(): void {
  failure.value = null
  attempt.value += 1
}
// Opening a group or a member in the drawer, or a change of time, does not remount the page.
watch(
  () =>
    JSON.stringify([
      route.path,
      route.hash,
      route.name !== 'topology' && { ...withoutTime(route.query), group: undefined },
    ]),
  () => {
    if (failure.value || !route.meta.ownAddress) retry()
  },
)
const reload = (): void => location.reload()
</script>

<template>
  <div v-if="failure" class="failure" role="alert">
    <Bug :size="22" :stroke-width="1.5" aria-hidden="true" />
    <h1>{{ tr`This page ran into an error` }}</h1>
    <p class="text">{{ tr`The rest of Quorate is still running. Clusters and history are not affected.` }}</p>
    <div class="actions">
      <Button variant="primary" @press="retry">{{ tr`Reload the page` }}</Button>
      <Button @press="router.push('/')">{{ tr`Go to the overview` }}</Button>
      <Button @press="reload">{{ tr`Reload the window` }}</Button>
    </div>
    <details>
      <summary>{{ tr`Error details` }}</summary>
      <pre tabindex="0">{{ errorText(failure) }}</pre>
      <CopyButton :text="errorText(failure)" />
    </details>
  </div>
  <slot v-else :key="attempt" />
</template>

<style scoped>
.failure {
  display: grid;
  gap: var(--space-2);
  max-width: 720px;
  margin: 8vh auto;
  padding: var(--space-6);
  color: var(--text-1);
}
.text {
  color: var(--text-2);
}
.actions {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
  margin: var(--space-2) 0;
}
summary {
  color: var(--text-2);
}
pre {
  max-height: 40vh;
  overflow: auto;
  padding: var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-2);
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
