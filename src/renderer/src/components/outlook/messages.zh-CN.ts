export default {
  outlook: {
    title: '展望',
    note: '实际时间十次中有八次落在范围内。',
    pastNote: '这是所选时刻的预测，图表同时显示之后的实际情况。',
    all: '显示全部 {n} 项',
    fewer: '收起',
    recorded: '记录值',
    limit: '上限',
    median: '预测',
    earliest: '最早',
    latest: '最晚',
  },
}
