/* An extension for tests that writes WAL records of its own, and has a job that notes on which server it has run. */
#include "postgres.h"

#include "access/xlog_internal.h"
#include "access/xloginsert.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "postmaster/bgworker.h"
#include "utils/guc.h"

PG_MODULE_MAGIC;
PG_FUNCTION_INFO_V1(write_record);
PGDLLEXPORT void run_job(Datum argument);
void _PG_init(void);

static char *job_file;

/* Like an extension with a key, it cannot replay without its setting. */
static void redo(XLogReaderState *record) {
    if (job_file[0] == '\0') {
        elog(FATAL, "own_wal.job_file is not set");
    }
}

static void describe(StringInfo text, XLogReaderState *record) {
}

static const char *identify(uint8 info) {
    return "RECORD";
}

static RmgrData manager = {.rm_name = "own_wal", .rm_redo = redo, .rm_desc = describe, .rm_identify = identify};

Datum write_record(PG_FUNCTION_ARGS) {
    char payload[] = "payload";

    XLogBeginInsert();
    XLogRegisterData(payload, sizeof payload);
    XLogInsert(RM_EXPERIMENTAL_ID, 0);
    PG_RETURN_VOID();
}

void run_job(Datum argument) {
    FILE *file = fopen(job_file, "a");

    if (file == NULL) {
        elog(ERROR, "cannot open own_wal.job_file: %m");
    }
    fprintf(file, "%s\n", GetConfigOption("cluster_name", false, false));
    fclose(file);
}

void _PG_init(void) {
    BackgroundWorker job = {
        .bgw_name = "own_wal job", .bgw_flags = BGWORKER_SHMEM_ACCESS, .bgw_restart_time = BGW_NEVER_RESTART,
        .bgw_start_time = BgWorkerStart_RecoveryFinished, .bgw_library_name = "own_wal", .bgw_function_name = "run_job"
    };

    DefineCustomStringVariable("own_wal.job_file", "Where the job writes.", NULL, &job_file, "", PGC_SIGHUP, 0,
                               NULL, NULL, NULL);
    RegisterCustomRmgr(RM_EXPERIMENTAL_ID, &manager);
    RegisterBackgroundWorker(&job);
}
