<script setup lang="ts">
/** A button to the place where advice is followed. It is omitted if the user is there, or could do nothing there. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { AdviceTarget } from '#core/observe/advice-targets'
import { useAccess, useClusters } from '../../composables'
import { Button } from '../../ui'

const props = defineProps<{
  target: AdviceTarget | undefined
  clusterId?: string
  memberId?: string | null
  primary?: boolean
}>()
const { t } = useI18n()
const [router, access, clusters] = [useRouter(), useAccess(), useClusters()]
const to = computed(() => {
  const { target, clusterId = '', memberId } = props
  const page = target && router.getRoutes().find(({ name }) => name === (target === 'member' ? 'topology' : target))
  if (!page || (page.meta.isForAdmins && !access.canAll('admin'))) return null
  const cluster = clusters.byId(clusterId)
  const isOfCluster = page.path.includes(':clusterId')
  if (isOfCluster && !cluster) return null
  if (target === 'credentials' && (cluster?.isManaged || !access.can('admin', clusterId))) return null
  if (target === 'lab' && !cluster?.isManaged) return null
  const { fullPath } = router.resolve({
    name: page.name,
    params: isOfCluster ? { clusterId } : {},
    query: target === 'member' ? { member: memberId } : {},
  })
  return fullPath === router.currentRoute.value.fullPath ? null : fullPath
})
</script>

<template>
  <Button v-if="to" size="s" :variant="primary ? 'primary' : 'default'" @press="router.push(to)">{{
    t(`operate.advice.${target}`)
  }}</Button>
</template>
