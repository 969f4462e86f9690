# refused: late-holder
mode: workers
workers: { lockd: { args: [--late-holder, fence] } }
