#pragma once
// Loads libpq when a program first uses PostgreSQL. It depends on some twenty other libraries,
// which other programs should neither need nor spend time loading. Any thread may use it.

#include <dlfcn.h>
#include <fmt/format.h>
#include <libpq-fe.h>

#include <janus/store.hpp>

#include "platform/platform.hpp"

namespace janus::detail {

class Libpq {
    struct Symbol {
        void* address;

        template <class F> operator F*() const { return reinterpret_cast<F*>(address); }
    };

    Symbol find(char const* name) const
    {
        void* const address = library_ != nullptr ? ::dlsym(library_, name) : nullptr;
        if (address == nullptr) {
            throw StoreError(
                fmt::format("cannot use PostgreSQL: {} is missing or older than version 14\n"
                            "Install it (Debian: apt-get install libpq5).",
                            platform::libpq_name));
        }
        return {address};
    }

    // In a static executable, dlsym finds not even the C library. Loading libpq there would bring a
    // second C library into the process.
    static void* load()
    {
        if (::dlsym(RTLD_DEFAULT, "malloc") == nullptr) {
            throw StoreError("cannot use PostgreSQL: a static executable cannot load libpq\n"
                             "Build the program without --static, and install libpq where it runs "
                             "(Debian: apt-get install libpq5).");
        }
        return ::dlopen(platform::libpq_name, RTLD_NOW);
    }

    void* const library_ = load();

public:
    decltype(&PQconnectStartParams) const connectStartParams = find("PQconnectStartParams");
    decltype(&PQconnectPoll) const connectPoll = find("PQconnectPoll");
    decltype(&PQconninfo) const conninfo = find("PQconninfo");
    decltype(&PQconninfoParse) const conninfoParse = find("PQconninfoParse");
    decltype(&PQconninfoFree) const conninfoFree = find("PQconninfoFree");
    decltype(&PQfinish) const finish = find("PQfinish");
    decltype(&PQstatus) const status = find("PQstatus");
    decltype(&PQtransactionStatus) const transactionStatus = find("PQtransactionStatus");
    decltype(&PQerrorMessage) const errorMessage = find("PQerrorMessage");
    decltype(&PQbackendPID) const backendPID = find("PQbackendPID");
    decltype(&PQparameterStatus) const parameterStatus = find("PQparameterStatus");
    decltype(&PQsocket) const socket = find("PQsocket");
    decltype(&PQsetnonblocking) const setnonblocking = find("PQsetnonblocking");
    decltype(&PQsetNoticeReceiver) const setNoticeReceiver = find("PQsetNoticeReceiver");
    decltype(&PQenterPipelineMode) const enterPipelineMode = find("PQenterPipelineMode");
    decltype(&PQsendPrepare) const sendPrepare = find("PQsendPrepare");
    decltype(&PQsendQueryParams) const sendQueryParams = find("PQsendQueryParams");
    decltype(&PQsendQueryPrepared) const sendQueryPrepared = find("PQsendQueryPrepared");
    decltype(&PQpipelineSync) const pipelineSync = find("PQpipelineSync");
    decltype(&PQflush) const flush = find("PQflush");
    decltype(&PQconsumeInput) const consumeInput = find("PQconsumeInput");
    decltype(&PQisBusy) const isBusy = find("PQisBusy");
    decltype(&PQgetResult) const getResult = find("PQgetResult");
    decltype(&PQresultStatus) const resultStatus = find("PQresultStatus");
    decltype(&PQresultErrorField) const resultErrorField = find("PQresultErrorField");
    decltype(&PQntuples) const ntuples = find("PQntuples");
    decltype(&PQnfields) const nfields = find("PQnfields");
    decltype(&PQfname) const fname = find("PQfname");
    decltype(&PQftype) const ftype = find("PQftype");
    decltype(&PQcmdTuples) const cmdTuples = find("PQcmdTuples");
    decltype(&PQgetisnull) const getisnull = find("PQgetisnull");
    decltype(&PQgetvalue) const getvalue = find("PQgetvalue");
    decltype(&PQgetlength) const getlength = find("PQgetlength");
    decltype(&PQclear) const clear = find("PQclear");
};

// Returns the functions of libpq. Throws StoreError if it cannot be loaded.
inline Libpq const& pq()
{
    static Libpq const loaded;
    return loaded;
}

} // namespace janus::detail
