# refused: names a folder of the default installation
mode: workers
workers: { runFolder: /run/lockd }
